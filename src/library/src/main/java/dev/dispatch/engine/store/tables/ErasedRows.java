package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.model.roster.OutboxReceipt;
import dev.dispatch.engine.model.value.WorkerId;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.store.outbox.table.OutboxTable;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import java.util.Map;

/**
 * Deletes those rows of an erased worker that would take too long for a save. It works in pages, so that no statement
 * times out or holds its locks for long. Each method throws a {@link WorkersUnavailableException} if the store fails.
 * Thread-safe.
 */
public final class ErasedRows {
    private static final int DELETED_ROWS = 1_000;
    private static final int SCANNED_KEYS = 50_000;

    private final Database database;
    private final LookupThread thread;

    ErasedRows(Database database, LookupThread thread) {
        this.database = database;
        this.thread = thread;
    }

    /**
     * Deletes the waiting changes of a worker, until less than a page is left for the save. The newest go first, so
     * that no change overtakes an earlier one if the erasure fails.
     */
    public void trimOutbox(WorkerId worker) {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = StoreReader.lookUp(thread, () -> deleteFullPage(worker));
        }
    }

    private boolean deleteFullPage(WorkerId worker) {
        Map<OutboxReceipt, String> rows = new OutboxTable(database).newestRows(worker, DELETED_ROWS);
        return rows.size() == DELETED_ROWS
                && database.save(pipeline -> {
                    OutboxTable.delete(database.dialect(), pipeline, rows);
                    pipeline.commit();
                    return true;
                });
    }

    /**
     * Deletes the idempotency keys of a worker. An index on names would slow down each message. So this scans the keys
     * of all workers by their expiry, which is about the order in which they were written.
     */
    public void deleteKeys(WorkerId worker) {
        for (long from = Long.MIN_VALUE; from != Long.MAX_VALUE; ) {
            long after = from;
            from = StoreReader.lookUp(thread, () -> deleteKeysAfter(worker, after));
        }
        StoreReader.lookUp(thread, () -> {
            new EmbeddedDatabaseCommits(database).sync();
            return true;
        });
    }

    /** Returns the expiry up to which the worker has no keys left. */
    private long deleteKeysAfter(WorkerId worker, long after) {
        String kind = worker.roster().kind();
        String selectEnd = "SELECT expires_at FROM dispatch_keys WHERE expires_at > ? ORDER BY expires_at"
                + database.dialect().limit(1, SCANNED_KEYS);
        String select =
                "SELECT digest FROM dispatch_keys WHERE expires_at > ? AND expires_at <= ? AND kind = ? AND name = ?"
                        + database.dialect().limit(DELETED_ROWS);
        long until =
                database.queryByIndex(jdbc -> jdbc.query(selectEnd, (row, index) -> row.getLong(1), after)).stream()
                        .findAny()
                        .orElse(Long.MAX_VALUE);
        List<Object[]> keys = database.queryByIndex(jdbc -> jdbc.query(
                select, (row, index) -> new Object[] {row.getString(1), kind}, after, until, kind, worker.name()));
        if (!keys.isEmpty()) {
            // By the primary key, because MySQL would lock each row that a deletion scans
            var _ = database.write(
                    jdbc -> jdbc.batchUpdate("DELETE FROM dispatch_keys WHERE digest = ? AND kind = ?", keys));
        }
        return keys.size() < DELETED_ROWS ? until : after;
    }
}
