package dev.dispatch.engine.store;

import static dev.dispatch.engine.store.WorkerColumn.UPSERT;

import dev.dispatch.engine.outbox.OutboxTable;
import dev.dispatch.engine.roster.OutboxReceipt;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.RejectedWorker;
import dev.dispatch.engine.roster.application.RosterCheckpoint;
import dev.dispatch.engine.roster.application.WorkerEntry;
import dev.dispatch.engine.save.FencedTable.Committed;
import dev.dispatch.engine.save.FencedTable.Outcome;
import dev.dispatch.engine.save.FencedTable.Rejected;
import dev.dispatch.engine.save.FencedTable.StaleEpoch;
import dev.dispatch.engine.save.FencedTable.StaleMark;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.RejectedRowSearch;
import dev.dispatch.engine.sql.StatementPipeline;
import dev.dispatch.engine.sql.StoreException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of one {@link FencedTable#commit}. It moves the marks, writes the rows, and checks the epoch. The epoch comes last, so a long
 * save does not delay a change of the member list.
 */
final class SaveTransaction {
    // The limits of a statement. The next one must be ready well within Dialect.SAVE_IDLE_TIMEOUT
    private static final int CHUNK_ROWS = 1_000;
    private static final int CHUNK_BYTES = 2 << 20;

    static final String SELECT_EPOCH = "SELECT epoch FROM dispatch_cluster WHERE name = ?";
    private static final String LIVING = " WHERE kind = ? AND roster = ? AND ended_at IS NULL";

    /** A row to write. {@code worker} is null for a living row that a full checkpoint lacks. */
    private record Change(
            RosterId roster, String name, @Nullable WorkerSnapshot worker) {
        int bytes() {
            return worker == null ? 0 : WorkerEntry.of(worker).state().length;
        }
    }

    private final Database database;
    private final String cluster;
    private final long epoch;
    private final long now;
    private final List<MarkTable.Move> moves = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final List<OutboxReceipt> receipts = new ArrayList<>();

    SaveTransaction(Database database, String cluster, long epoch, long now) {
        this.database = database;
        this.cluster = cluster;
        this.epoch = epoch;
        this.now = now;
    }

    /** Adds the compare-and-set of a checkpoint. Rosters must come in their order. */
    void addMark(RosterId roster, RosterCheckpoint checkpoint) {
        moves.add(new MarkTable.Move(roster.kind(), roster.key(), checkpoint.from(), checkpoint.to()));
    }

    /** Adds the workers and receipts of a checkpoint. Rosters must come in their order. */
    void addRows(RosterId roster, RosterCheckpoint checkpoint) {
        Map<String, Change> byName = new TreeMap<>();
        if (checkpoint.isFull()) {
            // This read needs no lock: if another save follows it, the mark is stale
            database.query(jdbc -> jdbc.queryForList(
                            "SELECT name FROM dispatch_workers" + LIVING, String.class, roster.kind(), roster.key()))
                    .forEach(name -> byName.put(name, new Change(roster, name, null)));
            checkpoint.skipped().forEach(byName::remove);
        }
        checkpoint.workers().forEach(worker -> byName.put(worker.name(), new Change(roster, worker.name(), worker)));
        changes.addAll(byName.values());
        receipts.addAll(checkpoint.receipts());
    }

    Outcome run() {
        try {
            return database.writeIf(pipeline -> save(pipeline, changes), Committed.class::isInstance);
        } catch (StoreException e) {
            if (e.getCause() instanceof SQLException cause) {
                if (database.dialect().rejectsRow(cause)) {
                    return findRejected(e, cause);
                }
                database.dialect().endStalledSaves(database, "dispatch_marks", cause);
            }
            throw e;
        }
    }

    private Outcome save(StatementPipeline pipeline, List<Change> rows) {
        AtomicLong moved = new AtomicLong();
        MarkTable.move(database.dialect(), pipeline, moves, moved::addAndGet);
        if (!rows.isEmpty()) {
            write(pipeline, rows);
        }
        if (!receipts.isEmpty()) {
            OutboxTable.delete(pipeline.jdbc(), receipts.stream());
        }
        AtomicLong storedEpoch = new AtomicLong();
        if (epoch != 0) {
            database.dialect().selectForShare(pipeline, "dispatch_cluster", SELECT_EPOCH, cluster, storedEpoch::set);
        }
        pipeline.flush();
        if (storedEpoch.get() != epoch) {
            return new StaleEpoch();
        }
        return moved.get() == moves.size() ? new Committed() : new StaleMark();
    }

    /** The last chunk may stay in the pipeline. */
    private void write(StatementPipeline pipeline, List<Change> rows) {
        int from = 0;
        long bytes = 0;
        for (int to = 0; to < rows.size(); to++) {
            if (to - from == CHUNK_ROWS || bytes >= CHUNK_BYTES) {
                writeChunk(pipeline, rows.subList(from, to));
                pipeline.flush();
                from = to;
                bytes = 0;
            }
            bytes += rows.get(to).bytes();
        }
        writeChunk(pipeline, rows.subList(from, rows.size()));
    }

    private void writeChunk(StatementPipeline pipeline, List<Change> rows) {
        List<@Nullable Object[]> workers = new ArrayList<>();
        List<Object[]> ends = new ArrayList<>();
        for (Change row : rows) {
            if (row.worker() == null) {
                ends.add(new Object[] {now, row.roster().kind(), row.roster().key(), row.name()});
            } else {
                workers.add(WorkerColumn.write(row.roster(), row.worker()));
            }
        }
        if (!ends.isEmpty()) {
            pipeline.jdbc().batchUpdate("UPDATE dispatch_workers SET ended_at = ?" + LIVING + " AND name = ?", ends);
        }
        database.dialect().upsert(pipeline, UPSERT, workers);
    }

    /** Commits nothing. Throws the failure again if it is not that of certain rows. */
    private Outcome findRejected(StoreException failure, SQLException cause) {
        Outcome withoutRows = database.writeIf(pipeline -> save(pipeline, List.of()), outcome -> false);
        if (!(withoutRows instanceof Committed)) {
            return withoutRows;
        }
        Map<Change, String> reasons = database.writeIf(
                pipeline -> new RejectedRowSearch<Change>(
                                database.dialect(), pipeline, cause, rows -> write(pipeline, rows))
                        .findRejected(changes),
                found -> false);
        if (reasons.isEmpty()) {
            throw failure;
        }
        Map<RosterId, List<RejectedWorker>> rows = new HashMap<>();
        reasons.forEach((row, reason) -> rows.computeIfAbsent(row.roster(), roster -> new ArrayList<>())
                .add(new RejectedWorker(row.name(), reason)));
        return new Rejected(rows);
    }
}
