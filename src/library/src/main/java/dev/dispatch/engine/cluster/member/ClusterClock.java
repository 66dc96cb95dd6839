package dev.dispatch.engine.cluster.member;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.settings.DispatchProperties;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The cluster's clock, in milliseconds since the epoch. It starts with the wall clock of the first member and then
 * follows the time of the oldest one, as Hazelcast knows it from its heartbeats.
 *
 * <p>A late heartbeat sets Hazelcast's time back. This clock then only runs one percent slower, and the next heartbeat
 * that is on time corrects it. It goes back only when the member joins another cluster, or when Hazelcast subtracts a
 * pause of more than two minutes. Thread-safe.
 */
public final class ClusterClock implements InstantSource {
    /** The clock slows down by at most 1/SLEW of the elapsed time. */
    private static final int SLEW = 100;

    private final LongSupplier nanoTime;
    private final LongSupplier clusterTime;
    /** Hazelcast ignores heartbeats that are later. */
    private final long maxLateness;

    private long lastRead;
    private long offset;

    /**
     * With the time of Hazelcast's cluster in milliseconds, a clock in nanoseconds that never steps, and the time after
     * which a silent member is lost.
     */
    ClusterClock(LongSupplier clusterTime, LongSupplier nanoTime, Duration failureDetection) {
        this.clusterTime = clusterTime;
        this.nanoTime = nanoTime;
        this.maxLateness = failureDetection.dividedBy(2).toNanos();
        this.lastRead = nanoTime.getAsLong();
        this.offset = offsetOf(clusterTime, lastRead);
    }

    public static ClusterClock of(HazelcastInstance hazelcast, DispatchProperties properties) {
        return new ClusterClock(
                hazelcast.getCluster()::getClusterTime,
                System::nanoTime,
                properties.cluster().failureDetection());
    }

    @Override
    public synchronized Instant instant() {
        long now = nanoTime.getAsLong();
        long target = offsetOf(clusterTime, now);
        if (target >= offset || target < offset - maxLateness) {
            offset = target;
        } else {
            offset -= Math.min(offset - target, (now - lastRead) / SLEW);
        }
        lastRead = now;
        return Instant.ofEpochMilli(TimeUnit.NANOSECONDS.toMillis(now + offset));
    }

    private static long offsetOf(LongSupplier millis, long now) {
        return TimeUnit.MILLISECONDS.toNanos(millis.getAsLong()) - now;
    }
}
