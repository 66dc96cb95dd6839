package dev.dispatch.engine.store;

import dev.dispatch.engine.shard.SaveLog;
import dev.dispatch.engine.shard.SaveLog.Summary;
import dev.dispatch.engine.shard.common.ShardId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when the store gets the results of frequent turns, which shards defer: within a second, unless that would
 * exceed 1,000 rows or 1 MB a second in all kinds together. It is a token bucket. If it never allows a save,
 * {@link SaveLog#SAVE_PERIOD_MILLIS} still holds. Not thread-safe.
 */
final class TurnSaveRate {
    private static final long BYTES_PER_MILLI = 1_000;

    /** A little less than the time between two reviews. */
    private static final long INTERVAL_MILLIS = ShardReview.INTERVAL_MILLIS - 100;

    /**
     * Enough credit to catch up after a stall. An instance below the rate defers at most a quarter of a period's turns,
     * so a third leaves a margin. More credit would make a busy instance save each worker twice in a period.
     */
    private static final long MAX_CREDIT = SaveLog.SAVE_PERIOD_MILLIS / 3;

    private final StoreStatus status;
    private final LongSupplier nanoTime;
    private long decidedAt;

    /** In milliseconds, each of which pays for one row. */
    private long credit;

    private boolean hasRefused;

    TurnSaveRate(StoreStatus status, LongSupplier nanoTime) {
        this.status = status;
        this.nanoTime = nanoTime;
        this.decidedAt = nanoTime.getAsLong();
    }

    /** The shards whose deferred changes should be saved now. */
    List<ShardId> chooseDue(Map<ShardId, Summary> summaries) {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - decidedAt);
        if (elapsed < INTERVAL_MILLIS) {
            return List.of();
        }
        decidedAt = nanoTime.getAsLong();
        credit = Math.min(MAX_CREDIT, credit + elapsed);
        long rows = summaries.values().stream().mapToLong(Summary::deferred).sum();
        long bytes =
                summaries.values().stream().mapToLong(Summary::deferredBytes).sum();
        long cost = Math.max(rows, bytes / BYTES_PER_MILLI);
        status.setThinsOutTurns(hasRefused || cost > credit);
        hasRefused = cost > credit;
        if (hasRefused) {
            return List.of();
        }
        credit -= cost;
        return summaries.entrySet().stream()
                .filter(shard -> shard.getValue().deferred() > 0)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
