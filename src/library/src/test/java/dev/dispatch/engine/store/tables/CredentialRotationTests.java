package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.save;
import static dev.dispatch.fixtures.DispatchExtension.workers;
import static dev.dispatch.fixtures.TestDatabase.connect;
import static dev.dispatch.fixtures.TestDatabase.names;
import static dev.dispatch.fixtures.TestDatabase.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** The connections beside a pool of HikariCP are replaced as those in the pool are. */
@Slow
class CredentialRotationTests {
    @RegisterExtension
    final OpenStores stores = new OpenStores();

    private final String url = PostgresqlServer.shared().createDatabase();

    private Credentials createUser() {
        String user = "leased" + System.nanoTime();
        sql(url).execute("CREATE USER %1$s PASSWORD 'secret'; GRANT ALL ON ALL TABLES IN SCHEMA public TO %1$s"
                .formatted(user));
        return Credentials.of(user, "secret");
    }

    private static String select(WorkerTable table, String expression) {
        return table.database()
                .query(jdbc -> String.valueOf(jdbc.queryForObject("SELECT " + expression, String.class)));
    }

    @Test
    void savesAndHeartbeatsGoOnAfterTheOldUserIsDropped() {
        stores.opened(connect(url));
        AtomicReference<Credentials> secret = new AtomicReference<>(createUser());
        HikariDataSource pool = stores.pool(url);
        pool.setCredentialsProvider(secret::get);
        try (ConfigurableApplicationContext application =
                ItemApplication.in(stores).storingIn(pool).run()) {
            Workers<ItemApplication.Item> items = workers(application, "items");
            items.enlist("Ada", new ItemApplication.Item("at", 0, 0, 0));

            sql(url).execute("DROP OWNED BY %1$s; DROP USER %1$s"
                    .formatted(secret.getAndSet(createUser()).getUsername()));
            items.enlist("Bob", new ItemApplication.Item("at", 0, 0, 0));

            await().until(() -> sql(url).queryForList(
                            "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND usesysid IS NOT NULL AND usename IS NULL")
                    .isEmpty());
        }
        assertThat(names(url, "dispatch_workers")).containsExactly("Ada", "Bob");
        assertThat(sql(url).queryForList("SELECT process FROM dispatch_instances"))
                .isEmpty();
    }

    @Test
    void nextStatementRunsAsTheNewUserOfThePool() {
        HikariDataSource pool = stores.pool(url);
        WorkerTable table = stores.opened(pool);
        Credentials next = createUser();

        pool.getHikariConfigMXBean().setCredentials(next);

        assertThat(select(table, "current_user")).isEqualTo(next.getUsername());
    }

    @Test
    void connectionEndsAfterTheMaxLifetimeOfThePool() {
        HikariDataSource pool = stores.pool(url);
        pool.setMaxLifetime(0);
        WorkerTable table = stores.opened(pool);
        String first = select(table, "pg_backend_pid()");
        assertThat(select(table, "pg_backend_pid()")).isEqualTo(first);

        pool.getHikariConfigMXBean().setMaxLifetime(1);

        await().until(() -> !select(table, "pg_backend_pid()").equals(first));
        await().until(() -> sql(url).queryForList("SELECT pid FROM pg_stat_activity WHERE pid = " + first)
                .isEmpty());
    }

    @Test
    void databaseInMemoryOutlivesItsConnection() {
        HikariDataSource pool = stores.pool("jdbc:h2:mem:" + UUID.randomUUID());
        WorkerTable table = stores.opened(pool);
        save(table, "Ada");
        String first = select(table, "SESSION_ID()");

        pool.setMaxLifetime(1);

        await().until(() -> !select(table, "SESSION_ID()").equals(first));
        assertThat(new WorkerQueries(table.database()).kinds()).containsExactly("sites");
    }
}
