package dev.dispatch.engine.store.save;

import java.util.concurrent.TimeUnit;

/**
 * Decides when to retry the workers that the store rejects. The pause doubles while the store accepts none of them. Not
 * thread-safe.
 */
final class RejectionBackoff {

    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private int rejectedBefore;
    private long pause = MIN_PAUSE_NANOS;
    private long retriedAt;

    /**
     * Takes the present number of rejected workers. If it returns true, the caller retries them, and the next pause
     * begins.
     */
    boolean beginRetryIfDue(int rejected, long nanoTime) {
        pause = rejected < rejectedBefore ? MIN_PAUSE_NANOS : pause;
        rejectedBefore = rejected;
        if (rejected == 0) {
            retriedAt = nanoTime;
        }
        if (nanoTime - retriedAt < pause) {
            return false;
        }
        retriedAt = nanoTime;
        pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
        return true;
    }
}
