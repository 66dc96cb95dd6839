package dev.dispatch.engine.store.outbox.table;

import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.store.outbox.table.OutboxIndex.LastRows;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the {@link LastRows} of workers with long backlogs, and scans only the rows that are new since the last call.
 * That misses a row which commits late, so an entry expires. A longer backlog expires later, which keeps the load on
 * the database constant. Not thread-safe.
 */
final class LastRowsCache {

    private static final long MIN_LIFETIME_MILLIS = 1_000;
    private static final long ROWS_PER_MILLISECOND = 10;

    private record Scan(LastRows last, long upToId, long startedAt, long lifetime) {}

    private final Map<WorkerId, Scan> scans = new HashMap<>();

    LastRows find(OutboxIndex index, WorkerId worker, long now) {
        long lastId = index.lastId();
        Scan before = scans.getOrDefault(worker, new Scan(LastRows.NONE, 0, now, MIN_LIFETIME_MILLIS));
        if (lastId == before.upToId()) {
            return before.last();
        }
        OutboxIndex.Summary added = index.summarize(worker, before.upToId());
        long lifetime = before.lifetime() + (before.upToId() == 0 ? added.rows() / ROWS_PER_MILLISECOND : 0);
        Scan scan = new Scan(before.last().merge(added.last()), lastId, before.startedAt(), lifetime);
        scans.put(worker, scan);
        return scan.last();
    }

    void expire(long now) {
        scans.values().removeIf(scan -> Math.abs(now - scan.startedAt()) >= scan.lifetime());
    }
}
