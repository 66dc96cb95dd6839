package dev.dispatch.engine.store.tables;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.store.outbox.table.OutboxRows;
import dev.dispatch.engine.store.outbox.writer.CallerContext;
import dev.dispatch.engine.store.outbox.writer.OutboxInserter;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.Pgpool;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The store behind a proxy that sends reads to a replica, while that replica lags. */
@SuppressWarnings("NullAway.Init") // set before all tests
@Slow
class ReadReplicaTests {
    private static final ShardId ITEMS = new ShardId("items", 0);

    private static Pgpool proxy;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        proxy = new Pgpool(folder);
    }

    @AfterAll
    static void stop() {
        if (proxy != null) {
            proxy.close();
        }
    }

    private static String createDatabase(String name) {
        PostgresqlServer.execute(proxy.primary.url("postgres"), "CREATE DATABASE " + name);
        replicateAndPause();
        return proxy.url(name);
    }

    private static void replicateAndPause() {
        String position = new JdbcTemplate(TestDatabase.connect(proxy.primary.url("postgres")))
                .queryForObject("SELECT pg_current_wal_lsn()::text", String.class);
        JdbcTemplate standby = new JdbcTemplate(TestDatabase.connect(proxy.standby.url("postgres")));
        standby.execute("SELECT pg_wal_replay_resume()");
        await().until(() ->
                standby.queryForObject("SELECT pg_last_wal_replay_lsn() >= ?::pg_lsn", Boolean.class, position));
        standby.execute("SELECT pg_wal_replay_pause()");
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @Test
    void relayDoesNotReadARowThatOnlyTheReplicaStillHas() {
        DataSource source = TestDatabase.connect(createDatabase("relay"));
        WorkerTable direct =
                OpenStores.newTable(new ApplicationDatabase(TestDatabase.connect(proxy.primary.url("relay"))));
        direct.open();
        WorkerTable table = OpenStores.newTable(new ApplicationDatabase(source));
        OutboxInserter outbox = new OutboxInserter(table.database(), source);
        outbox.add(run("Applied"));
        replicateAndPause();
        JdbcTemplate sql = new JdbcTemplate(source);
        sql.update("DELETE FROM dispatch_outbox");
        outbox.add(run("Waiting"));

        assertThat(sql.queryForList("SELECT name FROM dispatch_outbox", String.class))
                .as("an ordinary read")
                .containsExactly("Applied");
        assertThat(OutboxRows.of(table.database(), ITEMS))
                .map(each -> each.worker().name())
                .containsExactly("Waiting");
        assertThat(outbox.addBehindOthers(run("Waiting"), CallerContext.NO_TRANSACTION, false))
                .isTrue();
    }

    @Test
    void proxyDoesNotPassOnTheCommitOfAStaleSave() {
        HikariDataSource pool = dispatch.pool(createDatabase("fence"));
        WorkerTable table = OpenStores.newTable(new ApplicationDatabase(pool));
        table.open();
        for (int from = 0; from < 8; from++) { // until the driver has prepared the statements
            assertThat(table.commit(7, Map.of(ITEMS, Checkpoints.checkpoint(from, "Stale")), 0))
                    .isEqualTo(new FencedTable.StaleEpoch());
            assertThat(table.commit(0, Map.of(ITEMS, Checkpoints.checkpoint(from + 1, "Stale")), 0))
                    .isEqualTo(new FencedTable.StaleVersion());
            assertThat(table.commit(0, Map.of(ITEMS, Checkpoints.checkpoint(from, "Ada")), 0))
                    .isEqualTo(new FencedTable.Committed());
        }
        assertThat(table.find(ITEMS, "Stale")).isEmpty();
    }

    @Test
    void proxyDoesNotPassOnTheCommitOfAStaleSaveOfSeveralShards() {
        WorkerTable table = OpenStores.newTable(new ApplicationDatabase(dispatch.pool(createDatabase("fences"))));
        table.open();
        for (int from = 0; from < 8; from++) { // until the driver has prepared the statements
            assertThat(table.commit(7, twoShards(from, "Stale"), 0)).isEqualTo(new FencedTable.StaleEpoch());
            assertThat(table.commit(0, twoShards(from + 1, "Stale"), 0)).isEqualTo(new FencedTable.StaleVersion());
            assertThat(table.commit(0, twoShards(from, "Ada"), 0)).isEqualTo(new FencedTable.Committed());
        }
        assertThat(table.find(ITEMS, "Stale")).isEmpty();
    }

    private static Map<ShardId, ShardCheckpoint> twoShards(int from, String name) {
        return Map.of(ITEMS, Checkpoints.checkpoint(from, name), OpenStores.SITES, Checkpoints.checkpoint(from, name));
    }

    @Test
    void keyIsReadFromThePrimaryAndLeavesNoSetting() {
        HikariDataSource pool = dispatch.pool(createDatabase("keys"));
        pool.setMaximumPoolSize(1);
        WorkerTable table = OpenStores.newTable(new ApplicationDatabase(new DelegatingDataSource(pool) {}));
        table.open();
        TestMail.commit(table, ITEMS, TestMail.keys(List.of(new UsedKey("Ada", "paid", "Note", 7))));

        for (int run = 0; run < 8; run++) { // until the driver has prepared the query
            assertThat(TestMail.expiries(table, ITEMS, "Ada", "paid").values()).containsExactly(7L);
        }

        String settings = "SELECT current_setting('enable_seqscan') || ' ' || current_setting('plan_cache_mode')";
        assertThat(new JdbcTemplate(pool).queryForObject("/*NO LOAD BALANCE*/ " + settings, String.class))
                .isEqualTo("on auto");
    }

    private static OutboxRow run(String name) {
        return new OutboxRow(0, ITEMS, OutboxRow.Operation.RUN, 1, name, null, null);
    }

    /** The replica lacks the tables, so each read that reaches it fails. */
    @Test
    @Timeout(600)
    void instanceReadsNothingFromTheReplica() {
        HikariDataSource pool = dispatch.pool(createDatabase("instance"));
        try (ConfigurableApplicationContext first =
                ItemApplication.in(dispatch).storingIn(pool).run()) {
            Workers<Item> items = items(first);
            new TransactionTemplate(new JdbcTransactionManager(pool))
                    .executeWithoutResult(status -> items.onCommit().enlist("Ada", new Item("asleep", 0, 0, 0)));
            items.onCommit().run("Ada");
            await().until(() ->
                    items.find("Ada").filter(ada -> ada.state().count() == 1).isPresent());
        }
        try (ConfigurableApplicationContext second =
                ItemApplication.in(dispatch).storingIn(pool).run()) {
            assertThat(items(second).find("Ada").orElseThrow().state().count()).isOne();
        }
        assertThat(proxy.standby.log()).doesNotContain("ERROR");
    }

    private static Workers<Item> items(ConfigurableApplicationContext instance) {
        return workers(instance, "items");
    }
}
