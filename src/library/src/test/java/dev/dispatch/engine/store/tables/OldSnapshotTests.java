package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.SITES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.spy;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.writer.OutboxInserter;
import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The relay while a report holds a snapshot of PostgreSQL. Ada and Bob have many dead rows. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class OldSnapshotTests {
    private static final int DEAD_ROWS = 60_000;
    private static final long SLOW_MILLIS = 100;
    private static final String WARNING = "Old transactions";

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(OutboxRelay.class);

    private final String url = PostgresqlServer.shared().createDatabase();
    private final SingleConnectionDataSource store = connect();
    private final SingleConnectionDataSource report = connect();
    private final SingleConnectionDataSource application = connect();
    private final JdbcTemplate sql = new JdbcTemplate(store);
    private final WorkerTable table = OpenStores.newTable(new ApplicationDatabase(store));

    private SingleConnectionDataSource connect() {
        return new SingleConnectionDataSource(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD, true);
    }

    @BeforeEach
    void addDeadRows() {
        table.open();
        sql.execute("ALTER TABLE dispatch_outbox SET (autovacuum_enabled = false)");
        new JdbcTemplate(report).execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
        addAndDeleteRows(DEAD_ROWS);
    }

    @AfterEach
    void close() {
        List.of(store, report, application).forEach(SingleConnectionDataSource::destroy);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void threadThatSavesVisitsFewDeadRows(boolean mayReadSequence) {
        limitPrivileges(mayReadSequence);
        RelayedShard site = slowSite(100);
        site.send(SITES, "Ada", 1);
        site.send(SITES, "Bob", 200);
        run(site, 5_000);
        site.take("Ada");
        site.take("Bob");
        site.send(SITES, "Ada", 1);

        long before = entriesVisited();
        site.wake("Ada");
        site.runFor(1_500);

        assertThat(entriesVisited() - before).isLessThan(DEAD_ROWS / 10);
        assertThat(site.take("Ada")).hasSize(1);
        assertThat(site.take("Bob")).hasSize(100);
    }

    @Test
    void relayReadsNoWholeIndexAfterAVacuumThatRemovedNothing() {
        sql.execute("VACUUM ANALYZE dispatch_outbox");
        RelayedShard site = slowSite(10);
        run(site, 2_000);
        site.send(SITES, "Eve", 1);
        site.send(SITES, "Bob", 1);
        String pages = "sum(idx_blks_hit + idx_blks_read) FROM pg_statio_user_indexes";

        long before = statistic(pages);
        site.wake("Eve");
        site.step();

        assertThat(statistic(pages) - before).isLessThan(100);
        assertThat(site.take("Eve")).hasSize(1);
        assertThat(site.take("Bob")).hasSize(1);
    }

    @Test
    void passFindsNewRowsWhileAScanHangs() {
        RelayedShard site = slowSite(10);
        run(site, 2_000);
        site.runFor(5_000);
        site.send(SITES, "Bob", 2);

        site.step();

        assertThat(site.scans).hasSize(1);
        assertThat(site.take("Bob")).containsExactly(0, 1);
    }

    @Test
    void backlogOfAFullMailboxArrivesOnceAndInOrder() {
        RelayedShard site = slowSite(50);
        site.send(SITES, "Ada", 600);
        List<Integer> received = new ArrayList<>();

        for (int round = 0; round < 30; round++) {
            run(site, 500);
            received.addAll(site.take("Ada"));
        }

        assertThat(received).isEqualTo(IntStream.range(0, 600).boxed().toList());
    }

    @Test
    void terminateBehindABacklogDoesNotWaitForRoom() {
        RelayedShard site = slowSite(1);
        site.send(SITES, "Ada", 600);
        run(site, 3_000);

        site.add(OutboxRow.Operation.TERMINATE, "Ada");
        run(site, 5_000);

        assertThat(sql.queryForList("SELECT id FROM dispatch_outbox")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10_500})
    void fanOutArrivesBehindTheRowsOfOtherInstances(int otherWorkers) {
        RelayedShard site = slowSite(10);
        run(site, 2_000);
        enlist(new ShardId("sites", 6), "'Elsewhere ' || n", otherWorkers);
        enlist(SITES, "'Site ' || n", 1_200);

        run(site, 5_000);

        assertThat(site.shard.living()).hasSize(1_200);
    }

    @Test
    void nextPassFindsARowWhoseTransactionWasOpenDuringTheScans() {
        RelayedShard site = slowSite(10);
        new JdbcTemplate(application).execute("BEGIN");
        new OutboxInserter(table.database(), application).add(TestMail.send(SITES, TestMail.message("Ada", 1)));
        run(site, 5_000);

        new JdbcTemplate(application).execute("COMMIT");
        site.step();

        assertThat(site.take("Ada")).containsExactly(1);
    }

    @Test
    void rowThatCommitsLateIsNotOvertakenByTheNextRowOfItsSender() {
        RelayedShard site = slowSite(10);
        OutboxInserter sender = new OutboxInserter(table.database(), application);
        new JdbcTemplate(application).execute("BEGIN");
        sender.add(TestMail.send(SITES, TestMail.message("Ada", 1)));
        site.send(SITES, "Bob", 1);
        run(site, 10_000);
        assertThat(site.take("Bob")).hasSize(1);

        new JdbcTemplate(application).execute("COMMIT");
        sender.add(TestMail.send(SITES, TestMail.message("Ada", 2)));
        site.wake("Ada");

        assertThat(site.take("Ada")).containsExactly(1, 2);
    }

    @Test
    void rowsAreFoundIfTheLookupThreadGetsNoConnection() {
        Database lookups = spy(table.database());
        doThrow(new StoreException("Too many connections", false)).when(lookups).query(any());
        RelayedShard site = new RelayedShard(table, lookups, 10);
        site.readMillis = SLOW_MILLIS;
        run(site, 2_000);
        site.send(SITES, "Bob", 1);

        site.step();

        assertThat(site.take("Bob")).hasSize(1);
    }

    @Test
    void relayWarnsOnceAndStopsScanningAfterTheReport(CapturedOutput output) {
        RelayedShard site = slowSite(10);
        run(site, 5_000);

        endReport();
        site.readMillis = 0;
        run(site, 5_000);
        site.runFor(15_000);

        assertThat(site.scans).isEmpty();
        assertThat(output.getAll()).containsOnlyOnce(WARNING);
    }

    @Test
    void rowsThatNoTransactionKeepsCauseNoWarning(CapturedOutput output) {
        RelayedShard site = slowSite(10);
        site.step();

        endReport();
        run(site, 5_000);

        assertThat(output.getAll()).doesNotContain(WARNING);
    }

    @Test
    void openImportCausesNoWarning(CapturedOutput output) {
        sql.execute("TRUNCATE dispatch_outbox");
        flushStatistics();
        beginImport(DEAD_ROWS);

        run(slowSite(10), 5_000);

        assertThat(output.getAll()).doesNotContain(WARNING);
    }

    @Test
    void slowReadsOfALongBacklogCauseNoWarning(CapturedOutput output) {
        sql.execute("TRUNCATE dispatch_outbox");
        enlist(new ShardId("sites", 6), "'Elsewhere'", DEAD_ROWS);
        RelayedShard site = slowSite(10);
        site.step();
        assertThat(site.scans).hasSize(1);

        run(site, 2_000);

        assertThat(output.getAll()).doesNotContain(WARNING);
    }

    @ParameterizedTest
    @CsvSource({"256000, true", "60000, false"})
    void openImportAfterRowsThatNothingKeepsCausesNoWarning(int rows, boolean mayReadSequence, CapturedOutput output) {
        assertThat(warnsOfImport(rows, mayReadSequence, output)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "49000, true", "51000, true", "60000, true", "70000, true", "1, false", "256000, false"})
    @Nightly
    void openImportOfAnySizeCausesNoWarning(int rows, boolean mayReadSequence, CapturedOutput output) {
        assertThat(warnsOfImport(rows, mayReadSequence, output)).isFalse();
    }

    private boolean warnsOfImport(int rows, boolean mayReadSequence, CapturedOutput output) {
        endReport();
        beginImport(rows);
        limitPrivileges(mayReadSequence);
        RelayedShard site = slowSite(10);
        run(site, 5_000);
        new JdbcTemplate(application).execute("ROLLBACK");
        run(site, 5_000);
        return output.getAll().contains(WARNING);
    }

    /** The writer has locked the outbox like an import. But it began before the deletion, so it keeps the rows. */
    @ParameterizedTest
    @ValueSource(ints = {1, 70_000})
    void writerThatKeepsDeadRowsCausesAWarning(int rows, CapturedOutput output) {
        beginImport(rows);
        endReport();
        addAndDeleteRows(DEAD_ROWS);

        run(slowSite(10), 5_000);

        assertThat(output.getAll()).containsOnlyOnce(WARNING);
    }

    @Test
    void writerCausesAWarningWithoutTheSequenceWhenMoreRowsAreDeleted(CapturedOutput output) {
        beginImport(1);
        limitPrivileges(false);
        RelayedShard site = slowSite(10);
        run(site, 3_000);

        addAndDeleteRows(DEAD_ROWS);
        run(site, 5_000);

        assertThat(output.getAll()).containsOnlyOnce(WARNING);
    }

    @Test
    void reportCausesAWarningWithoutTheSequence(CapturedOutput output) {
        limitPrivileges(false);

        run(slowSite(10), 5_000);

        assertThat(output.getAll()).containsOnlyOnce(WARNING);
    }

    /** All reads are slow, as those of a distant database are. No vacuum removes the deleted rows. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void idleRelayDoesNotScanABacklogAgainAndAgain(boolean hasDeletedRows) {
        endReport();
        if (!hasDeletedRows) {
            sql.execute("TRUNCATE dispatch_outbox");
        }
        enlist(new ShardId("sites", 6), "'Paused ' || n % 4", 256_000);
        flushStatistics();
        RelayedShard site = slowSite(10);
        run(site, 5_000);

        long before = entriesVisited();
        run(site, 30_000);

        assertThat(entriesVisited() - before).isLessThan(10_000);
    }

    /** The rows of an earlier scan count too, if they were kept but too few. */
    @ParameterizedTest
    @CsvSource({"0, 49000, false", "0, 51000, true", "30000, 19000, false", "30000, 21000, true"})
    @Nightly
    void laterReportCausesAWarningIfItKeepsManyRows(int before, int after, boolean warns, CapturedOutput output) {
        endReport();
        new JdbcTemplate(report).execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
        addAndDeleteRows(before);
        RelayedShard site = slowSite(10);
        run(site, 5_000);

        addAndDeleteRows(after);
        run(site, 20_000);

        assertThat(output.getAll().contains(WARNING)).isEqualTo(warns);
    }

    private void beginImport(int rows) {
        new JdbcTemplate(application).execute("BEGIN");
        enlist(new JdbcTemplate(application), SITES, "'Site ' || n", rows);
    }

    /** The manual grants no privilege on the sequence of the ids. */
    private void limitPrivileges(boolean mayReadSequence) {
        if (!mayReadSequence) {
            sql.execute("GRANT ALL ON ALL TABLES IN SCHEMA public TO pg_monitor; SET ROLE pg_monitor");
        }
    }

    private void addAndDeleteRows(int rows) {
        enlist(SITES, "CASE WHEN n % 2 = 0 THEN 'Ada' ELSE 'Bob' END", rows);
        sql.execute("DELETE FROM dispatch_outbox");
        flushStatistics();
    }

    /** A session notices the end only after a later transaction, such as a heartbeat. */
    private void endReport() {
        new JdbcTemplate(report).execute("COMMIT");
        sql.execute("SELECT txid_current()");
    }

    private RelayedShard slowSite(int maxMessages) {
        RelayedShard site = new RelayedShard(table, maxMessages);
        site.readMillis = SLOW_MILLIS;
        return site;
    }

    /** Runs the relay, and the lookup thread between its steps. */
    private static void run(RelayedShard site, long millis) {
        for (long end = site.now + millis; site.now < end; site.step()) {
            while (!site.scans.isEmpty()) {
                site.scans.remove().run();
            }
        }
    }

    private void enlist(ShardId shard, String name, int rows) {
        enlist(sql, shard, name, rows);
    }

    /** {@code name} is an expression of the number {@code n}. */
    private static void enlist(JdbcTemplate session, ShardId shard, String name, int rows) {
        session.update("""
                INSERT INTO dispatch_outbox (kind, roster, name, operation, created_at, state, next_turn_at, schedule) \
                SELECT ?, ?, %s, 'ENLIST', 1, '{}', 0, 0 FROM generate_series(1, ?) n""".formatted(name), shard.kind(), shard.key(), rows);
    }

    /** Counts dead rows too. */
    private long entriesVisited() {
        return statistic("sum(idx_tup_read) FROM pg_stat_user_indexes");
    }

    private void flushStatistics() {
        sql.execute("SELECT pg_stat_force_next_flush()");
    }

    private long statistic(String sumFromView) {
        flushStatistics();
        return Objects.requireNonNull(
                sql.queryForObject("SELECT " + sumFromView + " WHERE relname = 'dispatch_outbox'", Long.class));
    }
}
