package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.store.outbox.OutboxIndex.Position;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.Dialect;
import dev.dispatch.grid.sql.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Keeps the dead rows of the outbox from delaying the saves. PostgreSQL keeps a deleted row as long as an old transaction
 * may see it, and each query along an index visits such rows again.
 *
 * <p>After a slow read of the relay, another thread scans the outbox and counts its dead rows. While there are many, the
 * scans go on, and tell the relay where the {@link LiveRows} are. Only the save loop calls this class.
 *
 * <p>The relay cannot simply continue after the last id that it has read, because rows do not commit in the order of
 * their ids. The other thread cannot read the rows for the relay either, because a roster refuses rows that were read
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

    /** Uses the index of a pass. So the scan visits the same dead rows, and marks those that no transaction needs any more. */
    private static final String SELECT_WORKERS = """
            SELECT name, kind, min(id), max(id), count(*) FROM dispatch_outbox \
            GROUP BY name, kind ORDER BY name, kind LIMIT\s""" + LiveRows.MAX_WORKERS;

    /** Counts dead entries too. The counter is never reset within a transaction. */
    private static final String COUNT_VISITS =
            "SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) FROM pg_index WHERE indrelid = ?::regclass";

    /** An estimate. It leaves out the rows of an open import, which a scan cannot tell from dead ones. */
    private static final String COUNT_DELETED = "SELECT pg_stat_get_dead_tuples(?::regclass)";

    private static final Logger log = LoggerFactory.getLogger(OutboxRelay.class);

    private record Worker(Position position, long firstId, long lastId, long rows) {}

    private record Scan(List<Worker> workers, long deadRows) {}

    private final Database database;
    private final Executor thread;
    private final LongSupplier nanoTime;
    private final SettledIds settledIds = new SettledIds();

    private volatile @Nullable LiveRows live;
    private volatile boolean isScanning;
    private volatile long nextScanAt;

    /** How many scans have found many dead rows. Only scans use it. */
    private long scansInARow;

    /** {@code database} must not use the connection of the save loop. */
    public DeadRowScanner(Database database, Executor thread, LongSupplier nanoTime) {
        this.database = database;
        this.thread = thread;
        this.nanoTime = nanoTime;
        this.nextScanAt = nanoTime.getAsLong();
    }

    /** Runs the queries of a page, and then starts a scan if one is needed. */
    <T> T read(OutboxTable table, Function<OutboxIndex, T> queries) {
        long start = nanoTime.getAsLong();
        T result = table.read(live, queries);
        long end = nanoTime.getAsLong();
        boolean needsScan = live != null || end - start >= SLOW_READ.toNanos();
        if (needsScan && !isScanning && end - nextScanAt >= 0 && database.dialect() == Dialect.POSTGRESQL) {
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
            // The save loop reports an outage, and its usual queries find all rows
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
        long ofSequence = database.query(jdbc -> number(jdbc, SELECT_DRAWN_ID, table));
        long drawnId = Math.max(ofSequence, before == null ? 0 : before.drawnId());
        // First, so that the scan sees each row with a settled id
        long settledId = database.query(jdbc -> settledIds.advance(jdbc, table, drawnId));
        Scan scan = database.read(jdbc -> scan(jdbc, table));
        if (scan.deadRows() < MANY_DEAD_ROWS || scan.workers().size() == LiveRows.MAX_WORKERS) {
            return null;
        }
        // The first scan also counts rows that were deleted since the last pass, such as those of a fan-out
        scansInARow = before == null ? 1 : scansInARow + 1;
        if (scansInARow == 2) {
            log.warn(
                    "Old transactions keep PostgreSQL from removing {} deleted rows of the outbox; skipping these rows. "
                            + "End the transactions with the oldest backend_xmin in pg_stat_activity",
                    scan.deadRows());
        }
        return new LiveRows(
                scan.workers().stream().collect(Collectors.toMap(Worker::position, Worker::firstId)),
                settledId,
                scan.workers().stream().mapToLong(Worker::lastId).reduce(drawnId, Math::max));
    }

    private static Scan scan(JdbcTemplate jdbc, String table) {
        jdbc.execute("SET LOCAL enable_sort = off");
        long visitsBefore = number(jdbc, COUNT_VISITS, table);
        List<Worker> workers = jdbc.query(
                SELECT_WORKERS,
                (row, index) -> new Worker(Position.of(row), row.getLong(3), row.getLong(4), row.getLong(5)));
        long visits = number(jdbc, COUNT_VISITS, table) - visitsBefore;
        long invisible = visits - workers.stream().mapToLong(Worker::rows).sum();
        return new Scan(workers, Math.min(invisible, number(jdbc, COUNT_DELETED, table)));
    }

    /** 0 for null. */
    private static long number(JdbcTemplate jdbc, String select, String table) {
        return jdbc.query(select, (row, index) -> row.getLong(1), table).get(0);
    }
}
