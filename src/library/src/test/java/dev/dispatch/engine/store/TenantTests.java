package dev.dispatch.engine.store;

import static dev.dispatch.engine.store.OpenStores.names;
import static dev.dispatch.engine.store.OpenStores.sql;
import static dev.dispatch.engine.store.TestDatabase.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.dispatch.engine.model.mailbox.UsedKey;
import dev.dispatch.engine.store.ItemApplication.Item;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** The application has a router, which chooses a database by the tenant of the calling thread. */
@ExtendWith(OutputCaptureExtension.class)
@Slow
class TenantTests {
    private static final String WARNING = "is not on the database of the store";
    private static final String SHOW_WARNING = "--logging.level.dev.dispatch.worker=warn";
    private static final Item ASLEEP = new Item("asleep", 0, 0, 0);
    private static final ThreadLocal<@Nullable String> TENANT = new InheritableThreadLocal<>();

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @TempDir
    Path folder = Path.of("");

    @AfterEach
    void forgetTenant() {
        TENANT.remove();
    }

    private static DataSource router(@Nullable DataSource byDefault, Map<Object, Object> tenants) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected @Nullable Object determineCurrentLookupKey() {
                return TENANT.get();
            }
        };
        if (byDefault != null) {
            router.setDefaultTargetDataSource(byDefault);
        }
        router.setTargetDataSources(tenants);
        router.initialize();
        return router;
    }

    private static ConfigurableApplicationContext start(DataSource store) {
        return ItemApplication.on(store).web(WebApplicationType.NONE).run(SHOW_WARNING);
    }

    private String databaseWithTables(TestDatabase database) {
        String url = database.create(folder);
        stores.opened(connect(url));
        return url;
    }

    /** Enlists one worker in a commit, one in a rollback, and one without a transaction. */
    private static void assertChangesArrive(ConfigurableApplicationContext instance, DataSource router, String tenant) {
        @SuppressWarnings("unchecked") // the only kind
        Workers<Item> items = instance.getBean(Workers.class);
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

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL", "H2", "SQLITE"})
    void changeInTheDatabaseOfATenantArrivesWithAWarning(TestDatabase database, CapturedOutput log) {
        String withTables = databaseWithTables(database);
        DataSource router = new LazyConnectionDataSourceProxy(router(
                stores.pool(database.create(folder)),
                Map.of("tables", stores.pool(withTables), "bare", stores.pool(database.create(folder)))));

        try (ConfigurableApplicationContext instance = start(router)) {
            assertChangesArrive(instance, router, "tables");
            assertChangesArrive(instance, router, "bare");
        }

        assertThat(names(withTables, "dispatch_outbox")).isEmpty();
        assertThat(log).containsOnlyOnce(WARNING);
    }

    @Test
    void otherAddressOfTheStoreKeepsItsOutboxButACopyDoesNot(CapturedOutput log) {
        String url = databaseWithTables(TestDatabase.POSTGRESQL);
        String copy = databaseWithTables(TestDatabase.POSTGRESQL);
        String clerk = "clerk" + System.nanoTime();
        sql(url).execute(
                        "CREATE SCHEMA north; CREATE USER %1$s PASSWORD '%2$s'; GRANT SELECT, INSERT ON dispatch_outbox TO %1$s"
                                .formatted(clerk, PostgresqlServer.PASSWORD));
        DataSource router = router(
                stores.pool(url),
                Map.of(
                        "schema", connect(url + "?currentSchema=north"),
                        "clerk",
                                new DriverManagerDataSource(
                                        url + "?ApplicationName=clerk", clerk, PostgresqlServer.PASSWORD),
                        "copy", connect(copy)));

        try (ConfigurableApplicationContext instance = start(router)) {
            await().until(() -> !sql(url).queryForList("SELECT process FROM dispatch_instances")
                    .isEmpty());
            List.of("default", "schema", "clerk").forEach(tenant -> assertChangesArrive(instance, router, tenant));
            assertThat(log).doesNotContain(WARNING).containsOnlyOnce("Grant its user SELECT on dispatch_instances");

            sql(copy)
                    .update(
                            "INSERT INTO dispatch_instances SELECT * FROM json_populate_record(NULL::dispatch_instances, ?::json)",
                            sql(url).queryForObject(
                                            "SELECT row_to_json(own)::text FROM dispatch_instances own", String.class));
            sql(copy).update("UPDATE dispatch_instances SET seen_at = seen_at - 60000");
            assertChangesArrive(instance, router, "copy");
        }
    }

    @ParameterizedTest
    @DatabaseSource({"MYSQL", "MARIADB"})
    void tenantOnTheServerOfTheStoreKeepsItsOutbox(TestDatabase database, CapturedOutput log) {
        String url = database.create(folder);
        DataSource router = router(stores.pool(url), Map.of("north", connect(databaseWithTables(database))));

        try (ConfigurableApplicationContext instance = start(router)) {
            await().until(() -> !sql(url).queryForList("SELECT process FROM dispatch_instances")
                    .isEmpty());
            assertChangesArrive(instance, router, "north");
        }

        assertThat(log).doesNotContain(WARNING);
    }

    /** The check is not prepared, as after a start during an outage. The last heartbeat is a minute old. */
    @Test
    void checkAfterAnOutageNeedsNeitherASecondConnectionNorANewHeartbeat() {
        String url = databaseWithTables(TestDatabase.POSTGRESQL);
        Database store = stores.opened(connect(url)).database();
        UUID process = UUID.randomUUID();
        new InstanceTable(new WorkerSchema(store, true))
                .beat(new InstanceTable.Identity(process, "shop", Set.of(), "web-1", "", 1), null);
        sql(url).update("UPDATE dispatch_instances SET seen_at = seen_at - 60000");
        Long seenAt = sql(url).queryForObject("SELECT seen_at FROM dispatch_instances", Long.class);
        StoreReader reader = mock();

        RouterCheck check = new RouterCheck(store, reader, process, () -> Objects.requireNonNull(seenAt));

        assertThat(check.reachesStore(sql(url))).isTrue();
        verifyNoInteractions(reader);
    }

    /** The heartbeats go on for 20 s after the snapshot of the caller. The copy has the row of that snapshot too. */
    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL", "MYSQL", "MARIADB"})
    void oldSnapshotOfATenantReachesTheStoreButACopyDoesNot(TestDatabase database) {
        String url = databaseWithTables(database);
        String other = databaseWithTables(database);
        Database store = stores.opened(connect(url)).database();
        UUID process = UUID.randomUUID();
        for (Database each : List.of(stores.opened(connect(other)).database(), store)) {
            new InstanceTable(new WorkerSchema(each, true))
                    .beat(new InstanceTable.Identity(process, "shop", Set.of(), "web-1", "", 1), null);
        }
        RouterCheck check = new RouterCheck(
                store,
                new StoreReader(store, store),
                process,
                () -> Objects.requireNonNull(
                        sql(url).queryForObject("SELECT seen_at FROM dispatch_instances", Long.class)));
        check.prepare();
        // In MySQL, a schema is a database
        DataSource tenant = connect(database == TestDatabase.POSTGRESQL ? url + "?currentSchema=north" : other);
        TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(tenant));
        transaction.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);

        transaction.executeWithoutResult(status -> {
            JdbcTemplate caller = new JdbcTemplate(tenant);
            caller.queryForList(store.qualify("SELECT name FROM dispatch_workers"));
            sql(url).update("UPDATE dispatch_instances SET seen_at = seen_at + 20000");

            assertThat(check.reachesStore(caller)).isTrue();
        });

        if (database == TestDatabase.POSTGRESQL) {
            assertThat(check.reachesStore(sql(other))).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc:postgresql://db/shop, ?currentSchema=north, true",
        "jdbc:postgresql:///shop, ?cloudSqlInstance=clone, false",
        "jdbc:mysql://google/shop, ?socketFactory=Cloud&cloudSqlInstance=clone, false"
    })
    void urlThatNamesItsServerElsewhereMayLeadToACopy(String store, String parameters, boolean isSame) {
        assertThat(new RouterCheck.Address(store + parameters, "shop")
                        .isSameDatabaseAs(new RouterCheck.Address(store, "shop")))
                .isEqualTo(isSame);
    }

    /** A router without a default needs the tenant of the starting thread. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lookupsDoNotInheritTheTenantOfTheirCaller(boolean hasDefault) {
        DataSource central = stores.pool(TestDatabase.POSTGRESQL.create(folder));
        DataSource router = router(
                hasDefault ? central : null,
                Map.of("central", central, "north", connect(databaseWithTables(TestDatabase.POSTGRESQL))));
        WorkerTable table = stores.opened(central);
        TestMail.commit(table, OpenStores.SITES, TestMail.keys(List.of(new UsedKey("Ada", "payment", 9))));
        OpenStores.save(table, "Bob");
        new JdbcTemplate(central).update("UPDATE dispatch_workers SET ended_at = 1");
        TENANT.set(hasDefault ? null : "central");
        WorkerStore store = stores.store(router);

        TENANT.set("north");

        assertThat(store.keys().contains("sites", "Ada", "payment", 1)).isTrue();
        assertThat(store.reader().findEnded("sites", 5, "Bob", 0)).isPresent();
        assertThat(store.reader().listEnded("sites", "", 0, 0, 10).matching()).isOne();
    }

    /** As the manual recommends. */
    @Test
    void centralPoolKeepsTheWorkersOfAllTenants(CapturedOutput log) {
        String central = TestDatabase.POSTGRESQL.create(folder);
        DataSource router = router(null, Map.of("north", connect(TestDatabase.POSTGRESQL.create(folder))));

        try (ConfigurableApplicationContext instance = ItemApplication.on(stores.pool(central))
                .initializers(context -> context.getBeanFactory().registerSingleton("router", router))
                .web(WebApplicationType.NONE)
                .run(SHOW_WARNING, "--dispatch.store.data-source=database")) {
            assertChangesArrive(instance, router, "north");
        }

        assertThat(names(central, "dispatch_workers")).containsExactly("Committed at north", "Plain at north");
        assertThat(log).containsOnlyOnce(WARNING);
    }
}
