package dev.dispatch.engine.store;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Lets concurrent calls share a commit, like {@code commit_delay} of PostgreSQL. A caller that has just got its
 * acknowledgment often calls again, and would miss a commit that began at once. Few callers never wait. Only the thread
 * of the loop calls it, except for {@link #isWaiting}.
 */
public final class CommitDelay {
    /** A commit with fewer calls is followed by no delay. */
    private static final int MIN_CALLS = 3;

    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LongSupplier nanoTime;
    private long until;
    private volatile boolean isWaiting;

    CommitDelay(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.until = nanoTime.getAsLong();
    }

    /**
     * Notes a save that began at this {@code nanoTime}. The delay is half as long as the save has taken, because a
     * longer one leaves the processors idle.
     */
    public void afterSave(long start, int calls) {
        long now = nanoTime.getAsLong();
        until = calls < MIN_CALLS ? now : now + Math.min(MAX_NANOS, (now - start) / 2);
    }

    long remainingNanos() {
        return until - nanoTime.getAsLong();
    }

    /** Sleeps until the delay is over. */
    void await() {
        isWaiting = true;
        while (remainingNanos() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(remainingNanos());
        }
        isWaiting = false;
    }

    /** Whether it would be useless to wake the loop. */
    boolean isWaiting() {
        return isWaiting;
    }
}
