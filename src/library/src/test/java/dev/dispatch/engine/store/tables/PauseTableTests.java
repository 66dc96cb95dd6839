package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.cluster.shards.KindPause;
import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

class PauseTableTests {
    private static final Instant AT = Instant.parse("2030-01-31T12:00:00.123Z");

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @ParameterizedTest
    @DatabaseSource
    void pauseStaysUntilTheKindIsResumedAndOutlivesAChangeOfTheSecret(TestDatabase type, @TempDir Path folder) {
        Database database =
                stores.opened(TestDatabase.connect(type.create(folder))).database();
        InstanceTable rows = new InstanceTable(new WorkerSchema(database, true));
        PauseTable table = new PauseTable(database);
        KindPause mails = new KindPause("mails", "Zoë \0 ' 🦸", AT, false);
        rows.register("shop", "secret");

        table.write(mails);
        table.write(mails);
        table.write(new KindPause("orders", "", AT, false));
        table.write(new KindPause("orders", "Max", AT, true));
        assertThat(PauseTable.among(rows.read().clusters())).containsExactly(mails);

        var _ = database.query(jdbc -> jdbc.update("UPDATE dispatch_cluster SET secret = NULL"));
        assertThat(PauseTable.among(rows.read().clusters())).containsExactly(new KindPause("mails", "", AT, false));
        table.close();
    }
}
