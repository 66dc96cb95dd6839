package dev.dispatch.engine.store.tables;

import static dev.dispatch.fixtures.TenantRouter.TENANT;
import static dev.dispatch.fixtures.TestDatabase.connect;
import static dev.dispatch.fixtures.TestDatabase.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.query.Paging;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.fixtures.TenantRouter;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Whether the connection of a tenant reaches the store, and which tenant the store's own lookups have. */
@Slow
class RouterCheckTests {
    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @TempDir
    Path folder = Path.of("");

    @AfterEach
    void forgetTenant() {
        TENANT.remove();
    }

    private String databaseWithTables(TestDatabase database) {
        String url = database.create(folder);
        stores.opened(connect(url));
        return url;
    }

    /** The check is not prepared, as after a start during an outage. The last heartbeat is a minute old. */
    @Test
    void checkAfterAnOutageNeedsNeitherASecondConnectionNorANewHeartbeat() {
        String url = databaseWithTables(TestDatabase.POSTGRESQL);
        Database store = stores.opened(connect(url)).database();
        UUID process = UUID.randomUUID();
        new InstanceTable(new WorkerSchema(store, true))
                .beat(new InstanceTable.Identity(process, "shop", Set.of(), "web-1", "", 1, false), null);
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
                    .beat(new InstanceTable.Identity(process, "shop", Set.of(), "web-1", "", 1, false), null);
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
        DataSource router = new TenantRouter(
                hasDefault ? central : null,
                Map.of("central", central, "north", connect(databaseWithTables(TestDatabase.POSTGRESQL))));
        WorkerTable table = stores.opened(central);
        TestMail.commit(table, OpenStores.SITES, TestMail.keys(List.of(new UsedKey("Ada", "payment", "Note", 9))));
        OpenStores.save(table, "Bob");
        new JdbcTemplate(central).update("UPDATE dispatch_workers SET ended_at = 1");
        TENANT.set(hasDefault ? null : "central");
        WorkerStore store = stores.store(router);

        TENANT.set("north");

        assertThat(store.keys().find("sites", "Ada", "payment", 1)).isPresent();
        assertThat(store.reader().findEnded("sites", 5, "Bob", 0)).isPresent();
        assertThat(store.reader()
                        .listEnded("sites", Selection.ALL, 0, new Paging(0, 10))
                        .total())
                .isOne();
    }
}
