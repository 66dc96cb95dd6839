package dev.dispatch.engine.store.membership;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a pending permit becomes a denied one, which refuses calls and interrupts turns. Times are a
 * {@code nanoTime}. Not thread- safe.
 */
final class DenialTimer {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** For a side that is about to replace the list. The locks of a frozen instance can delay that by three seconds. */
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(5);

    private long startedAt;
    private boolean couldTakeOver;

    void restart(long now) {
        startedAt = now;
    }

    /** {@code side} is null unless the database answers. */
    boolean hasExpired(@Nullable ClusterSide side, long now) {
        boolean canTakeOver =
                side != null && side.hasHalf() && side.snapshot().competitors().isEmpty();
        if (canTakeOver && !couldTakeOver) {
            restart(now);
        }
        couldTakeOver = canTakeOver;
        return now - startedAt >= (canTakeOver ? TAKEOVER_TIMEOUT : TIMEOUT).toNanos();
    }
}
