package dev.dispatch.engine.store;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The time until a periodic job of a loop is due. A new countdown is due at once. Not thread-safe. */
final class IntervalTimer {

    private final LongSupplier nanoTime;
    private long dueAt;

    IntervalTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.dueAt = nanoTime.getAsLong();
    }

    boolean isDue() {
        return nanoTime.getAsLong() - dueAt >= 0;
    }

    void restart(long millis) {
        dueAt = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Makes the job due after this time, unless it is due earlier anyway. */
    void shortenTo(long millis) {
        long latest = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
        dueAt = latest - dueAt < 0 ? latest : dueAt;
    }

    /** Rounded up, so the job is due after a pause of this length. */
    long remainingMillis() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(dueAt - nanoTime.getAsLong()) + 1);
    }
}
