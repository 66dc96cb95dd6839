package dev.dispatch.engine.store.outbox.table;

import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.table.OutboxIndex.Position;
import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.dialect.Dialects;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Keeps the dead rows of the outbox from delaying the saves. PostgreSQL keeps a deleted row as long as an old
 * transaction may see it, and each query along an index visits such rows again.
 *
 * <p>After a slow read of the relay, another thread scans the outbox and counts its dead rows, unless the statistics
 * show that there are few. While there are many, the scans go on, and tell the relay where the {@link LiveRows} are.
 * Only the commit loop calls this class.
 *
 * <p>The relay cannot simply continue after the last id that it has read, because rows do not commit in the order of
 * their ids. The other thread cannot read the rows for the relay either, because a shard refuses rows that were read
 * before its last save.
 */
public final class DeadRowScanner {

    /** A pass needs about a microsecond for each dead row. */
    private static final int MANY_DEAD_ROWS = 50_000;

    private static final Duration SLOW_READ = Duration.ofMillis(50);

    /** The pause after a scan that has found few dead rows, because reads can be slow for other reasons. */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(10);

    /** Otherwise, the pause is a multiple of the scan's duration. It leaves the thread and the server to others. */
    private static final int PAUSE_FACTOR = 3;

    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

    /** Null without a privilege on the sequence, which an insert does not need. */
    private static final String SELECT_DRAWN_ID = """
            SELECT max(last_value) FROM pg_sequences \
            WHERE format('%I.%I', schemaname, sequencename) = pg_get_serial_sequence(?, 'id')""";

    /**
     * Uses the index of a pass. So the scan visits the same dead rows, and marks those that no transaction needs any
     * more.
     */
    private static final String SELECT_WORKERS = """
            SELECT name, kind, min(id), max(id), count(*) FROM dispatch_outbox \
            GROUP BY name, kind ORDER BY name, kind LIMIT\s""" + LiveRows.MAX_WORKERS;

    /** Counts dead entries too. The counter is never reset within a transaction. */
    private static final String COUNT_VISITS =
            "SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) FROM pg_index WHERE indrelid = ?::regclass";

    private static final String SELECT_STATISTICS = """
            SELECT pg_stat_get_tuples_inserted(t), pg_stat_get_tuples_deleted(t), pg_stat_get_dead_tuples(t) \
            FROM (SELECT ?::regclass AS t) outbox""";

    private static final Logger log = LoggerFactory.getLogger(OutboxRelay.class);

    private record Worker(Position position, long firstId, long lastId, long rows) {}

    /**
     * Estimates of PostgreSQL, which leave out open transactions. A crash or a failover resets them.
     *
     * @param dead the deleted rows that no vacuum has removed yet, whether or not a transaction keeps them
     */
    private record Statistics(long inserted, long deleted, long dead) {}

    /** @param invisibleRows the dead rows that the scan has visited, and the rows of open transactions */
    private record Scan(List<Worker> workers, long invisibleRows) {}

    private final Database database;
    private final Executor thread;
    private final LongSupplier nanoTime;
    private final SettledIds settledIds = new SettledIds();

    private volatile @Nullable LiveRows live;
    private volatile boolean isScanning;
    private volatile long nextScanAt;

    // Only scans use the fields below

    /** The invisible rows of the last complete scan. Before the first scan, assume that there are many. */
    private long invisibleAtLastScan = MANY_DEAD_ROWS;

    /** The count of deleted rows before that scan. */
    private long deletedAtLastScan;

    /** The count of deleted rows when the present long writer was first seen. */
    private long deletedBeforeWriter;

    private boolean wereRowsKept;
    private boolean hasWarned;

    /** {@code database} must not use the connection of the commit loop. */
    public DeadRowScanner(Database database, Executor thread, LongSupplier nanoTime) {
        this.database = database;
        this.thread = thread;
        this.nanoTime = nanoTime;
        this.nextScanAt = nanoTime.getAsLong();
    }

    /** Runs the queries of a page on one connection of the commit loop, and then starts a scan if one is needed. */
    <T> T read(Database saves, Function<OutboxIndex, T> queries) {
        long start = nanoTime.getAsLong();
        LiveRows rows = live;
        T result = saves.queryByIndex(jdbc ->
                queries.apply(rows == null ? new OutboxIndex(saves.dialect(), jdbc) : new BoundedIndex(jdbc, rows)));
        long end = nanoTime.getAsLong();
        boolean needsScan = live != null || end - start >= SLOW_READ.toNanos();
        if (needsScan
                && !isScanning
                && end - nextScanAt >= 0
                && database.dialect().equals(Dialects.POSTGRESQL)) {
            isScanning = true;
            thread.execute(this::scanAndPause);
        }
        return result;
    }

    private void scanAndPause() {
        long start = nanoTime.getAsLong();
        LiveRows found = null;
        try {
            found = findLiveRows(live);
        } catch (StoreException e) {
            // The commit loop reports an outage, and its usual queries find all rows
            log.debug("Could not count the dead rows of the outbox", e);
        } finally {
            long end = nanoTime.getAsLong();
            long pause = Math.max(PAUSE_FACTOR * (end - start), (found == null ? QUIET_PERIOD : MIN_PAUSE).toNanos());
            nextScanAt = end + pause;
            live = found;
            isScanning = false;
        }
    }

    /** Null if the usual queries serve. */
    private @Nullable LiveRows findLiveRows(@Nullable LiveRows before) {
        String table = database.qualify(" dispatch_outbox").strip();
        Statistics statistics = database.query(jdbc -> statistics(jdbc, table));
        if (!mayHaveManyDeadRows(statistics)) {
            return null; // a scan would read the whole backlog, and each read of a distant database is slow
        }
        long ofSequence = database.query(jdbc -> number(jdbc, SELECT_DRAWN_ID, table));
        long drawnId = Math.max(ofSequence, before == null ? 0 : before.drawnId());
        // First, so that the scan sees each row with a settled id
        long settledId = database.query(jdbc -> settledIds.advance(jdbc, table, drawnId));
        if (!settledIds.hasLongWriter()) {
            deletedBeforeWriter = statistics.deleted();
        }
        Scan scan = database.read(jdbc -> scan(jdbc, table));
        if (scan.workers().size() == LiveRows.MAX_WORKERS) {
            return null;
        }
        invisibleAtLastScan = scan.invisibleRows();
        deletedAtLastScan = statistics.deleted();
        if (scan.invisibleRows() < MANY_DEAD_ROWS) {
            return null;
        }
        if (before == null) {
            wereRowsKept = false;
            hasWarned = false;
        }
        warnOfKeptRows(table, scan, statistics);
        return new LiveRows(
                scan.workers().stream().collect(Collectors.toMap(Worker::position, Worker::firstId)),
                settledId,
                scan.workers().stream().mapToLong(Worker::lastId).reduce(drawnId, Math::max));
    }

    /** A scan marks the dead rows that nothing keeps. No query visits them again, but the statistics count them. */
    private boolean mayHaveManyDeadRows(Statistics statistics) {
        long deletedSince = statistics.deleted() - deletedAtLastScan;
        boolean wasReset = deletedSince < 0;
        return statistics.dead() >= MANY_DEAD_ROWS
                && (wasReset || invisibleAtLastScan + deletedSince >= MANY_DEAD_ROWS);
    }

    /** Needs two scans in a row, because one also counts rows that have just died, such as those of a fan-out. */
    private void warnOfKeptRows(String table, Scan scan, Statistics statistics) {
        if (hasWarned) {
            return;
        }
        boolean areRowsKept = areRowsKept(table, scan, statistics);
        if (wereRowsKept && areRowsKept) {
            hasWarned = true;
            log.warn(
                    "Old transactions keep PostgreSQL from removing {} deleted rows of the outbox; skipping these rows. "
                            + "End the transactions with the oldest backend_xid or backend_xmin in pg_stat_activity",
                    Math.min(scan.invisibleRows(), statistics.dead()));
        }
        wereRowsKept = areRowsKept;
    }

    /** Whether many of the invisible rows are dead. Beside a long writer, they may be its own rows, as in an import. */
    private boolean areRowsKept(String table, Scan scan, Statistics statistics) {
        // A writer keeps each row that is deleted while it is open
        if (!settledIds.hasLongWriter() || statistics.deleted() - deletedBeforeWriter >= MANY_DEAD_ROWS) {
            return true;
        }
        // After the scan, because an import goes on drawing ids
        long drawnId = database.query(jdbc -> number(jdbc, SELECT_DRAWN_ID, table));
        long maxOpenRows = drawnId - statistics.inserted();
        boolean isSequenceUsable = drawnId > 0 && maxOpenRows >= 0;
        return isSequenceUsable && scan.invisibleRows() - maxOpenRows >= MANY_DEAD_ROWS;
    }

    private static Statistics statistics(JdbcTemplate jdbc, String table) {
        return jdbc.query(
                        SELECT_STATISTICS,
                        (row, index) -> new Statistics(row.getLong(1), row.getLong(2), row.getLong(3)),
                        table)
                .getFirst();
    }

    private static Scan scan(JdbcTemplate jdbc, String table) {
        jdbc.execute("SET LOCAL enable_sort = off");
        long visitsBefore = number(jdbc, COUNT_VISITS, table);
        List<Worker> workers = jdbc.query(
                SELECT_WORKERS,
                (row, index) -> new Worker(Position.of(row), row.getLong(3), row.getLong(4), row.getLong(5)));
        long visits = number(jdbc, COUNT_VISITS, table) - visitsBefore;
        long visible = workers.stream().mapToLong(Worker::rows).sum();
        return new Scan(workers, visits - visible);
    }

    /** 0 for null. */
    private static long number(JdbcTemplate jdbc, String select, String table) {
        return jdbc.query(select, (row, index) -> row.getLong(1), table).getFirst();
    }

    /**
     * Where a scan of the {@link DeadRowScanner} has found the rows that are not deleted.
     *
     * @param firstIds for each worker that had rows, the id of its first one
     * @param settledId no row with an id up to this one commits after the scan has begun
     * @param drawnId the highest id that is known to be drawn; 0 if none is known
     */
    record LiveRows(Map<Position, Long> firstIds, long settledId, long drawnId) {

        /** With more workers, the usual pass meets live rows so often that each of its queries visits few dead ones. */
        static final int MAX_WORKERS = 10_000;

        /** How far a pass looks back for the rows of transactions that were open during the scan. */
        private static final int MAX_LATE_IDS = 10_000;

        /** A pass looks for further workers after this id. The next scan finds an earlier row that commits late. */
        long newRowsAfter() {
            return Math.max(settledId, drawnId - MAX_LATE_IDS);
        }

        /** An id up to which a worker has no rows, and never gets any. */
        long floor(Position worker) {
            return Math.min(settledId, firstIds.getOrDefault(worker, Long.MAX_VALUE) - 1);
        }
    }
}
