package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.outbox.writer.CallerContext;
import dev.dispatch.engine.store.outbox.writer.OutboxInserter;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * PostgreSQL's work is linear also in tables that were almost empty when it analyzed them and first planned the
 * statements.
 */
@Slow
class QueryPlanTests {
    private static final ShardId MAILS = new ShardId("mails", 0);
    private static final int ROWS = 4_000;

    /** The driver prepares a statement at its fifth run, and the server keeps a plan after five more. */
    private static final int WARM_UP = 15;

    private final SingleConnectionDataSource session = new SingleConnectionDataSource(
            PostgresqlServer.shared().createDatabase(), PostgresqlServer.USER, PostgresqlServer.PASSWORD, true);
    private final JdbcTemplate sql = new JdbcTemplate(session);
    private final WorkerTable table = OpenStores.newTable(new ApplicationDatabase(session));

    @BeforeEach
    void open() {
        table.open();
        sql.execute("ALTER TABLE dispatch_outbox SET (autovacuum_enabled = false)");
        sql.execute("ALTER TABLE dispatch_workers SET (autovacuum_enabled = false)");
    }

    @AfterEach
    void close() {
        session.destroy();
    }

    @ParameterizedTest
    @CsvSource({
        "0, VACUUM ANALYZE, 4000",
        "0, VACUUM ANALYZE, 1",
        "4000, VACUUM ANALYZE, 4000",
        "4000, 'VACUUM (ANALYZE, TRUNCATE false)', 4000"
    })
    void relayReadsEachRowAFewTimes(int earlierRows, String vacuum, int names) {
        commit(earlierRows, 1);
        sql.execute("ANALYZE dispatch_outbox");
        sql.execute("DELETE FROM dispatch_outbox");
        sql.execute(vacuum + " dispatch_outbox, dispatch_workers");
        RelayedShard site = new RelayedShard(table, 10);
        for (int run = 0; run < WARM_UP; run++) {
            commit(1, 1);
            relay(site);
        }
        commit(ROWS, names);

        assertThat(rowsRead(() -> relay(site))).isBetween((long) ROWS, 15L * ROWS);
        assertThat(sql.queryForObject(
                        "SELECT idx_blks_hit FROM pg_statio_user_tables WHERE relname = 'dispatch_outbox'", Long.class))
                .as("pages of indexes")
                .isLessThan(20L * ROWS);
    }

    @Test
    void savedWorkersStayInTheirPages() {
        String pages = "SELECT (ctid::text::point)[0] FROM dispatch_workers ORDER BY name";
        IntConsumer saveEveryNth = step -> Checkpoints.save(
                table,
                Map.of(
                        MAILS,
                        IntStream.range(0, ROWS / step)
                                .mapToObj(each -> WorkerTableTests.worker("Mail " + each * step, step, "{}", null, 0))
                                .toList()));
        saveEveryNth.accept(1);
        List<Double> before = sql.queryForList(pages, Double.class);

        saveEveryNth.accept(40);

        assertThat(sql.queryForList(pages, Double.class)).isEqualTo(before);
    }

    @Test
    void lookupsByNameReadNoOtherRows() {
        OutboxInserter outbox = new OutboxInserter(table.database(), session);
        Runnable lookUp = () -> {
            assertThat(table.find(MAILS, "Absent")).isEmpty();
            assertThat(outbox.addBehindOthers(
                            new OutboxRow(0, MAILS, OutboxRow.Operation.RUN, 1, "Absent", null, null),
                            CallerContext.NO_TRANSACTION,
                            false))
                    .isFalse();
        };
        sql.execute("VACUUM ANALYZE dispatch_outbox, dispatch_workers");
        IntStream.range(0, WARM_UP).forEach(run -> lookUp.run());
        commit(ROWS, ROWS);
        Checkpoints.save(
                table,
                Map.of(
                        MAILS,
                        IntStream.range(0, ROWS)
                                .mapToObj(each -> ended("Mail " + each))
                                .toList()));

        assertThat(rowsRead(lookUp)).isZero();
    }

    @Test
    void backlogsOfMessagesAreNotReadForOtherWorkers() {
        RelayedShard site = new RelayedShard(table, 10);
        site.send(new ShardId("sites", 6), "At another instance", ROWS);
        Runnable deliver = () -> {
            site.send(OpenStores.SITES, "Eve", 1);
            site.wake("Eve");
            assertThat(site.take("Eve")).hasSize(1);
            site.save();
        };
        deliver.run();
        assertThat(rowsRead(deliver)).isLessThan(ROWS / 10);

        site.send(OpenStores.SITES, "Bob", ROWS);
        sql.execute("ANALYZE dispatch_outbox");
        site.runFor(100);
        site.take("Bob");
        assertThat(rowsRead(deliver)).isLessThan(ROWS / 10);
        assertThat(rowsRead(site::step)).as("a pass").isLessThan(ROWS / 10);
    }

    @Test
    void backlogOfANamesakeInAnotherKindIsNotReadToItsEnd() {
        RelayedShard site = new RelayedShard(table, 10);
        site.send(MAILS, "Eve", ROWS);
        site.send(new ShardId("tasks", 0), "Fay", ROWS);
        site.send(OpenStores.SITES, "Eve", 1);

        assertThat(rowsRead(() -> site.wake("Eve"))).isLessThan(ROWS / 4);
        assertThat(site.take("Eve")).hasSize(1);
    }

    @Test
    void commitsBesideManyFullMailboxesReadFewRows() {
        RelayedShard site = new RelayedShard(table, 1);
        IntStream.range(0, 200).forEach(number -> site.send(OpenStores.SITES, "Stalled " + number, 40));
        site.runFor(5_000);
        Runnable deliver = () -> {
            site.send(OpenStores.SITES, "Eve", 1);
            site.wake("Eve", "Stalled 1");
            assertThat(site.take("Eve")).hasSize(1);
            site.save();
        };
        IntStream.range(0, WARM_UP).forEach(run -> deliver.run());

        assertThat(rowsRead(deliver)).isLessThan(200);
    }

    @Test
    void removalsAndKeysReadNoOtherRows() {
        Runnable handle = () -> {
            TestMail.commit(table, MAILS, TestMail.removals(TestMail.waiting("Ada", 0, 2)));
            assertThat(TestMail.expiries(table, MAILS, "Ada", "absent")).isEmpty();
        };
        sql.execute("VACUUM ANALYZE dispatch_messages, dispatch_keys");
        IntStream.range(0, WARM_UP).forEach(run -> handle.run());
        TestMail.commit(table, MAILS, TestMail.messages(TestMail.waiting("Ada", 0, ROWS)));
        TestMail.commit(
                table,
                MAILS,
                TestMail.keys(IntStream.range(0, ROWS)
                        .mapToObj(each -> new UsedKey("Ada", "key " + each, "Note", 1))
                        .toList()));

        assertThat(rowsRead(handle)).isLessThan(10);
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "HIDDEN_DRIVER", "NEVER_PREPARED", "SIMPLE_QUERIES"})
    void keysAreFoundByTheIndexAfterTheirTableHasGrown(SessionMode mode) throws IOException, SQLException {
        WorkerTable borrowing = OpenStores.newTable(new ApplicationDatabase(mode.lend(session)));
        Runnable lookUp = () -> TestMail.expiries(borrowing, MAILS, "Ada", "key 7", "absent");
        sql.execute("ALTER TABLE dispatch_keys SET (autovacuum_enabled = false)");
        sql.execute("VACUUM ANALYZE dispatch_keys");
        IntStream.range(0, WARM_UP).forEach(run -> lookUp.run());
        TestMail.commit(
                table,
                MAILS,
                TestMail.keys(IntStream.range(0, ROWS)
                        .mapToObj(each -> new UsedKey("Ada", "key " + each, "Note", 1))
                        .toList()));

        assertThat(rowsRead(lookUp)).isOne();
    }

    @Test
    void lookupsOfAnyNumberOfKeysShareOneKeptPlan() {
        IntStream.rangeClosed(1, WARM_UP)
                .forEach(keys -> TestMail.expiries(table, MAILS, "Ada", Checkpoints.numbered(keys)));

        assertThat(sql.queryForList(
                        "SELECT custom_plans FROM pg_prepared_statements WHERE statement LIKE '%dispatch_keys WHERE digest%'",
                        Long.class))
                .containsExactly(0L);
    }

    @Test
    void saveOfOneShardReadsNoOtherVersions() {
        IntConsumer save = from -> assertThat(table.commit(0, Map.of(MAILS, Checkpoints.checkpoint(from)), 0))
                .isEqualTo(new FencedTable.Committed());
        sql.execute("ALTER TABLE dispatch_marks SET (autovacuum_enabled = false)");
        sql.execute("VACUUM ANALYZE dispatch_marks");
        IntStream.range(0, WARM_UP).forEach(save);
        sql.execute(
                "INSERT INTO dispatch_marks SELECT 'kind ' || k, r, 1, 1 FROM generate_series(1, 100) k, generate_series(0, 52) r");

        assertThat(rowsRead(() -> save.accept(WARM_UP))).isOne();
    }

    @Test
    void rowsWithAndWithoutNullsKeepTheirPlans() {
        IntConsumer save = run -> Checkpoints.save(table, Map.of(MAILS, List.of(SessionModeTests.varied("Ada", run))));
        String plans = "SELECT name FROM pg_prepared_statements WHERE statement LIKE 'INSERT INTO %dispatch_workers%'";
        IntStream.range(0, 2 * WARM_UP).forEach(save);
        List<String> before = sql.queryForList(plans, String.class);

        IntStream.range(0, WARM_UP).forEach(save);

        assertThat(sql.queryForList(plans, String.class)).isNotEmpty().hasSameElementsAs(before);
    }

    private void commit(int rows, int names) {
        sql.update("""
                INSERT INTO dispatch_outbox (kind, roster, name, operation, created_at, state, next_turn_at, schedule) \
                SELECT 'sites', 5, 'Mail ' || n % ?, 'ENLIST', 1, '{}', 0, 0 FROM generate_series(1, ?) n""", names, rows);
    }

    /** Empties the outbox with the statements of the relay and the saves. */
    private static void relay(RelayedShard site) {
        int commands;
        do {
            commands = site.commands.size();
            site.step();
        } while (site.commands.size() > commands);
    }

    private static WorkerSnapshot ended(String name) {
        return WorkerTableTests.worker(name, 1, "{}", null, 2);
    }

    private long rowsRead(Runnable work) {
        long before = rowsRead();
        work.run();
        return rowsRead() - before;
    }

    private long rowsRead() {
        sql.execute("SELECT pg_stat_force_next_flush()");
        return Objects.requireNonNull(
                sql.queryForObject("SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_user_tables", Long.class));
    }
}
