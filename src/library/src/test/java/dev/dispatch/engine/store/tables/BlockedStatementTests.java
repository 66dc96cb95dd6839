package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.save;
import static dev.dispatch.fixtures.TestDatabase.connect;
import static dev.dispatch.fixtures.TestDatabase.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** A statement that the store gives up leaves no session on the server. */
@Slow
class BlockedStatementTests {
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final InstanceTable.Identity SELF =
            new InstanceTable.Identity(new UUID(0, 1), "shop", Set.of("sites"), "host", "", 1, false);
    private static final String BLOCKED =
            "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND (wait_event_type = 'Lock' OR wait_event = 'SyncRep')";

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @TempDir
    Path folder = Path.of("");

    private InstanceTable instances(String url) {
        return new InstanceTable(new WorkerSchema(impatient(url).database().withStrictTimeout(SHORT), true));
    }

    private WorkerTable impatient(String url) {
        return stores.table(new ApplicationDatabase(stores.pool(url), SHORT));
    }

    private static void succeedsInTheEnd(Runnable call) {
        await().ignoreException(StoreException.class).untilAsserted(call::run);
    }

    private static void timesOut(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        StoreException.class,
                        failure -> assertThat(failure.isPermanent()).isFalse());
    }

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL | false", "POSTGRESQL | true", "MYSQL | false", "MARIADB | false"})
    void heartbeatThatWaitsForALockLeavesNoSession(TestDatabase database, boolean hasPooler) throws Exception {
        String url = database.create(folder);
        stores.opened(connect(url));
        InstanceTable instances =
                instances(hasPooler ? PostgresqlServer.shared().pool(url) + "?prepareThreshold=0" : url);
        String blocked = database == TestDatabase.POSTGRESQL
                ? BLOCKED
                : "SELECT id FROM information_schema.processlist WHERE db = database() AND info LIKE 'UPDATE%'";
        succeedsInTheEnd(() -> instances.beat(SELF, null));

        try (Connection other = connect(url).getConnection();
                Statement lock = other.createStatement()) {
            other.setAutoCommit(false);
            lock.execute("UPDATE dispatch_instances SET port = 1");

            timesOut(() -> instances.beat(SELF, null));

            await().untilAsserted(
                            () -> assertThat(sql(url).queryForList(blocked)).isEmpty());
        }
        succeedsInTheEnd(() -> instances.beat(SELF, null));
    }

    /** PostgreSQL answers a cancelled commit with success, although no standby has it. */
    @Test
    void commitThatWaitsForAStandbyFailsAndLeavesNoSession() throws IOException {
        PostgresqlServer server = PostgresqlServer.separate();
        try {
            String url = server.url("postgres");
            stores.opened(connect(url));
            sql(url).execute("ALTER SYSTEM SET synchronous_standby_names = 'gone'");
            sql(url).execute("SELECT pg_reload_conf()");
            InstanceTable instances = instances(url);

            await().untilAsserted(() -> timesOut(() -> instances.beat(SELF, null)));
            timesOut(() -> save(impatient(url), "Ada"));

            await().untilAsserted(
                            () -> assertThat(sql(url).queryForList(BLOCKED)).isEmpty());
        } finally {
            server.delete();
        }
    }

    @Test
    void initSqlThatWaitsForALockLeavesNoSession() throws SQLException {
        String url = PostgresqlServer.shared().createDatabase();
        HikariDataSource pool = stores.pool(url);
        pool.setConnectionInitSql("SELECT pg_advisory_xact_lock(1)");
        pool.setConnectionTimeout(1_000);
        try (Connection other = connect(url).getConnection();
                Statement lock = other.createStatement()) {
            lock.execute("SELECT pg_advisory_lock(1)");

            timesOut(() -> stores.opened(pool));

            await().untilAsserted(
                            () -> assertThat(sql(url).queryForList(BLOCKED)).isEmpty());
        }
    }
}
