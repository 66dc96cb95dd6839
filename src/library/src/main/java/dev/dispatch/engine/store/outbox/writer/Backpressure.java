package dev.dispatch.engine.store.outbox.writer;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides how long a thread pauses after it has committed rows to the outbox. The system gives each thread the same
 * share of the processors. So dozens of callers can starve the few threads that apply their rows, and no turn begins
 * until the callers stop.
 *
 * <p>A caller pauses only while the partition thread waits for a processor, and only in a flood of commits from several
 * threads. A partition thread that is merely busy slows no caller. Spring releases a connection only after all
 * callbacks, so a caller also pauses only if others can do without its connection. Thread-safe.
 */
final class Backpressure {
    private static final long TOLERATED_NANOS = TimeUnit.MILLISECONDS.toNanos(3);
    private static final int PAUSE_PER_STARVATION = 8;
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** This many commits of each window never pause. */
    private static final int FREE_COMMITS = 20;

    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier starvationNanos;
    private final BooleanSupplier canSpareConnection;
    private final LongSupplier nanoTime;

    private long windowSince;
    private int commits;
    private long lastThread;

    Backpressure(LongSupplier starvationNanos, BooleanSupplier canSpareConnection, LongSupplier nanoTime) {
        this.canSpareConnection = canSpareConnection;
        this.starvationNanos = starvationNanos;
        this.nanoTime = nanoTime;
        this.windowSince = nanoTime.getAsLong();
    }

    /** Notes a commit of the thread with this id, and returns its pause in nanoseconds. */
    long afterCommit(long thread) {
        if (!isFlood(thread)) {
            return 0; // first, because asking for the starvation makes the partition thread measure it
        }
        long excess = starvationNanos.getAsLong() - TOLERATED_NANOS;
        return excess > 0 && canSpareConnection.getAsBoolean()
                ? Math.min(MAX_PAUSE_NANOS, PAUSE_PER_STARVATION * excess)
                : 0;
    }

    private synchronized boolean isFlood(long thread) {
        long now = nanoTime.getAsLong();
        if (now - windowSince >= WINDOW_NANOS) {
            windowSince = now;
            commits = 0;
        }
        commits += thread == lastThread ? 0 : 1; // a single thread takes only its share
        lastThread = thread;
        return commits > FREE_COMMITS;
    }
}
