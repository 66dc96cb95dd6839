package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Databases and connections of PostgreSQL that are not as a center would make them. */
@Slow
class PostgresqlTests {
    private final TestStore store;

    PostgresqlTests(@TempDir Path folder) throws IOException {
        store = TestStore.withoutHeroes("POSTGRESQL", folder);
        store.addFormerHeroes(1);
    }

    @Test
    void heroesAreFoundBehindANewSchemaOnTheSearchPath() {
        store.sql().execute("CREATE SCHEMA " + PostgresqlServer.USER);

        store.open();
        store.open();

        assertThat(store.number("SELECT count(*) FROM dispatch_workers")).isOne();
    }

    @Test
    void viewOfAUserFollowsToTheNewTable() {
        store.sql().execute("CREATE VIEW healthy AS SELECT * FROM heroes_view WHERE health = 100");

        store.open();

        assertThat(store.rows("healthy")).hasSize(1);
        store.sql().execute("DELETE FROM dispatch_workers");
        assertThat(store.rows("healthy")).isEmpty();
    }

    @Test
    void importRunsThroughAPooler() throws IOException {
        TestStore pooled = new TestStore(PostgresqlServer.shared().pool(store.url()));
        await().ignoreExceptions().untilAsserted(() -> pooled.rows("heroes"));

        pooled.open();

        assertThat(store.number("SELECT count(*) FROM dispatch_workers")).isOne();
    }

    @Test
    void serverNeedNotKnowTheTimeZoneOfTheCenter() {
        TimeZone zone = TimeZone.getDefault();
        TimeZone.setDefault(new SimpleTimeZone(0, "IST"));
        ZoneId systemZone = ZoneId.systemDefault();
        try {
            store.open(new StoreConfiguration()
                    .heroImport(TestSettings.of("dispatch.store.url=" + store.url()), event -> {}));
            assertThat(ZoneId.systemDefault()).isEqualTo(systemZone);
        } finally {
            TimeZone.setDefault(zone);
        }
    }
}
