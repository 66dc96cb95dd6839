package dev.dispatch.engine.background;

import java.time.Duration;

/**
 * Tells that this process was frozen: its owner renews it well before it expires. No thread watches the whole process
 * instead, because the owner could wake first, and act on stale data. Times are a {@code nanoTime}.
 *
 * @param wokeAt the end of the last freeze, or the start
 */
public record Watchdog(long renewedAt, long maxGapNanos, long wokeAt) {
    public static Watchdog start(long now, Duration maxGap) {
        return new Watchdog(now, maxGap.toNanos(), now);
    }

    /** Whether the process was frozen since the last renewal. */
    public boolean hasExpired(long now) {
        return now - renewedAt > maxGapNanos;
    }

    /** Returns the next watchdog. A thread that has read the time earlier does not set it back. */
    public Watchdog renew(long now, Duration maxGap) {
        return new Watchdog(Math.max(renewedAt, now), maxGap.toNanos(), hasExpired(now) ? now : wokeAt);
    }
}
