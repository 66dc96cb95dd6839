package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static dev.dispatch.fixtures.TenantRouter.TENANT;
import static dev.dispatch.fixtures.TestDatabase.connect;
import static dev.dispatch.fixtures.TestDatabase.names;
import static dev.dispatch.fixtures.TestDatabase.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.store.StoreInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.fixtures.TenantRouter;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The application has a router, which chooses a database by the tenant of the calling thread. */
@Slow
class TenantTests {
    private static final Item ASLEEP = new Item("asleep", 0, 0, 0);

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @TempDir
    Path folder = Path.of("");

    @AfterEach
    void forgetTenant() {
        TENANT.remove();
    }

    private ConfigurableApplicationContext start(DataSource store) {
        return ItemApplication.in(dispatch).storingIn(store).run();
    }

    private String databaseWithTables(TestDatabase database) {
        String url = database.create(folder);
        StoreInternals.createTables(url);
        return url;
    }

    /** Enlists one worker in a commit, one in a rollback, and one without a transaction. */
    private static void assertChangesArrive(ConfigurableApplicationContext instance, DataSource router, String tenant) {
        Workers<Item> items = workers(instance, "items");
        TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(router));
        TENANT.set(tenant);

        transaction.executeWithoutResult(status -> {
            items.onCommit().enlist("Undone at " + tenant, ASLEEP);
            status.setRollbackOnly();
        });
        transaction.executeWithoutResult(status -> items.onCommit().enlist("Committed at " + tenant, ASLEEP));
        items.onCommit().enlist("Plain at " + tenant, ASLEEP);

        await().until(() -> items.find("Committed at " + tenant).isPresent());
        await().until(() -> items.find("Plain at " + tenant).isPresent());
        assertThat(items.find("Undone at " + tenant)).isEmpty();
    }

    private static void assertOnlyPlainChangeArrives(
            ConfigurableApplicationContext instance, DataSource router, String tenant) {
        Workers<Item> items = workers(instance, "items");
        TENANT.set(tenant);

        new TransactionTemplate(new JdbcTransactionManager(router))
                .executeWithoutResult(_ -> assertThatIllegalStateException()
                        .isThrownBy(() -> items.onCommit().enlist("Refused at " + tenant, ASLEEP))
                        .withMessageContainingAll(
                                "cannot write to the outbox of the store", "A database for each tenant"));
        items.onCommit().enlist("Plain at " + tenant, ASLEEP);

        assertThat(items.find("Plain at " + tenant)).isPresent();
        assertThat(items.find("Refused at " + tenant)).isEmpty();
    }

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL", "H2", "SQLITE"})
    void changeInTheTransactionOfATenantIsRefused(TestDatabase database) {
        String withTables = databaseWithTables(database);
        DataSource router = new LazyConnectionDataSourceProxy(new TenantRouter(
                dispatch.pool(database.create(folder)),
                Map.of("tables", dispatch.pool(withTables), "bare", dispatch.pool(database.create(folder)))));

        try (ConfigurableApplicationContext instance = start(router)) {
            assertOnlyPlainChangeArrives(instance, router, "tables");
            assertOnlyPlainChangeArrives(instance, router, "bare");
        }

        assertThat(names(withTables, "dispatch_outbox")).isEmpty();
    }

    @Test
    void otherDatabaseIsRefusedIfItsUserSeesOnlyAnOutbox() {
        String copy = databaseWithTables(TestDatabase.POSTGRESQL);
        String clerk = "clerk" + System.nanoTime();
        sql(copy)
                .execute("CREATE USER %1$s PASSWORD '%2$s'; GRANT SELECT, INSERT ON dispatch_outbox TO %1$s"
                        .formatted(clerk, PostgresqlServer.PASSWORD));
        DataSource router = new TenantRouter(
                dispatch.pool(databaseWithTables(TestDatabase.POSTGRESQL)),
                Map.of("clerk", new DriverManagerDataSource(copy, clerk, PostgresqlServer.PASSWORD)));
        ConfigurableApplicationContext instance = start(router);

        assertThatIllegalStateException()
                .isThrownBy(() -> assertChangesArrive(instance, router, "clerk"))
                .withMessageEndingWith("grant its user SELECT on dispatch_instances");
    }

    @Test
    void otherAddressOfTheStoreKeepsItsOutboxButACopyDoesNot() {
        String url = databaseWithTables(TestDatabase.POSTGRESQL);
        String copy = databaseWithTables(TestDatabase.POSTGRESQL);
        String clerk = "clerk" + System.nanoTime();
        sql(url).execute(
                        "CREATE SCHEMA north; CREATE USER %1$s PASSWORD '%2$s'; GRANT SELECT, INSERT ON dispatch_outbox TO %1$s"
                                .formatted(clerk, PostgresqlServer.PASSWORD));
        DataSource router = new TenantRouter(
                dispatch.pool(url),
                Map.of(
                        "schema", connect(url + "?currentSchema=north"),
                        "clerk",
                                new DriverManagerDataSource(
                                        url + "?ApplicationName=clerk", clerk, PostgresqlServer.PASSWORD),
                        "copy", connect(copy)));

        ConfigurableApplicationContext instance = start(router);
        await().until(() ->
                !sql(url).queryForList("SELECT process FROM dispatch_instances").isEmpty());
        List.of("default", "schema", "clerk").forEach(tenant -> assertChangesArrive(instance, router, tenant));

        sql(copy)
                .update(
                        "INSERT INTO dispatch_instances SELECT * FROM json_populate_record(NULL::dispatch_instances, ?::json)",
                        sql(url).queryForObject(
                                        "SELECT row_to_json(own)::text FROM dispatch_instances own", String.class));
        sql(copy).update("UPDATE dispatch_instances SET seen_at = seen_at - 60000");
        assertOnlyPlainChangeArrives(instance, router, "copy");
    }

    @ParameterizedTest
    @DatabaseSource({"MYSQL", "MARIADB"})
    void tenantOnTheServerOfTheStoreKeepsItsOutbox(TestDatabase database) {
        String url = database.create(folder);
        DataSource router =
                new TenantRouter(dispatch.pool(url), Map.of("north", connect(databaseWithTables(database))));

        try (ConfigurableApplicationContext instance = start(router)) {
            await().until(() -> !sql(url).queryForList("SELECT process FROM dispatch_instances")
                    .isEmpty());
            assertChangesArrive(instance, router, "north");
        }
    }

    /** As the manual recommends. */
    @Test
    void centralPoolKeepsTheWorkersOfAllTenants() {
        String central = TestDatabase.POSTGRESQL.create(folder);
        DataSource router = new TenantRouter(null, Map.of("north", connect(TestDatabase.POSTGRESQL.create(folder))));

        try (ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .storingIn(dispatch.pool(central))
                .singleton("router", router)
                .run("--dispatch.store.data-source=database")) {
            assertOnlyPlainChangeArrives(instance, router, "north");
        }

        assertThat(names(central, "dispatch_workers")).containsExactly("Plain at north");
    }
}
