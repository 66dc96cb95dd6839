package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.store.outbox.OutboxIndex.Position;
import java.util.Map;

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
