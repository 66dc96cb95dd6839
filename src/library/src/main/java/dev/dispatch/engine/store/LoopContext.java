package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.shards.ServedShards;
import dev.dispatch.engine.cluster.shards.ShardRequests;
import dev.dispatch.engine.store.tables.FencedTable;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.springframework.util.ErrorHandler;

/**
 * What the jobs of the commit loop share: the table, the shards, and the deadlines that several jobs move. It knows
 * none of the jobs. Only the thread of the loop may use the requests and the timers.
 */
final class LoopContext {

    /** How soon the loop repeats work that it could not finish. */
    static final long RETRY_MILLIS = 20;

    final FencedTable table;
    final Instances instances;
    final StoreStatus status;
    final InstantSource clock;
    final LongSupplier nanoTime;
    final ServedShards shards = new ServedShards();
    final ShardRequests requests;
    final OwnedShards owned;
    final IntervalTimer nextReview;
    final IntervalTimer nextComparison;

    /** Whether a graceful shutdown has begun. */
    volatile boolean isStopping;

    /** The {@code nanoTime} at which the shutdown began, or last made progress. */
    volatile long stopTimeoutFrom;

    LoopContext(
            FencedTable table,
            Instances instances,
            StoreStatus status,
            ErrorHandler failures,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.table = table;
        this.instances = instances;
        this.status = status;
        this.clock = clock;
        this.nanoTime = nanoTime;
        requests = new ShardRequests(shards, this::permit, failures, nanoTime);
        owned = new OwnedShards(shards, requests, status, nanoTime);
        nextReview = new IntervalTimer(nanoTime);
        nextComparison = new IntervalTimer(nanoTime);
    }

    long nanos() {
        return nanoTime.getAsLong();
    }

    Permit permit() {
        return instances.gate().permit();
    }

    /** Makes the loop compare its shards with the store after this time at the latest. */
    void compareWithin(long millis) {
        nextComparison.shortenTo(0);
        nextReview.shortenTo(millis);
    }

    void extendStopTimeout() {
        stopTimeoutFrom = nanos();
    }
}
