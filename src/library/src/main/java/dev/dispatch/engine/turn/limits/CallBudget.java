package dev.dispatch.engine.turn.limits;

import java.util.concurrent.TimeUnit;

/**
 * A token bucket that keeps a flood of calls from starving a backlog. Attempts that skip the backlog spend the time
 * that the other attempts earn, so each side gets half of the threads' time. In a kind with a rate, each side gets half
 * of that rate. Not thread-safe.
 *
 * <p>It counts time and not attempts, because slow turns would otherwise hold quick calls back.
 *
 * <p>A {@code call} skips a backlog, and {@code send} does not, because only a call blocks a thread and has a timeout.
 */
public final class CallBudget {
    /** Calls can have all threads, or the whole rate, for this time. */
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Even the shortest attempt uses up capacity during its poll. */
    private static final long MIN_COST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final double rate;
    private long nanos = BURST_NANOS;

    /** {@code rate} is in attempts a second, and infinite if the kind has none. */
    public CallBudget(double rate) {
        this.rate = rate;
    }

    public boolean isAvailable() {
        return nanos > 0;
    }

    /** Counts an attempt that has ended, while the kind could use this many threads. */
    public void count(boolean hasSkippedBacklog, long tookNanos, int threads) {
        long cost = Double.isInfinite(rate)
                ? Math.max(MIN_COST_NANOS, tookNanos) / Math.max(1, threads) + 1
                : (long) Math.ceil(TimeUnit.SECONDS.toNanos(1) / Math.max(1, rate));
        nanos = hasSkippedBacklog ? nanos - cost : Math.min(BURST_NANOS, nanos + cost);
    }
}
