package dev.dispatch.engine.membership;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides how long calls wait at a closed gate, before they are refused and turns are interrupted. Times are a {@code nanoTime}. Not thread-safe. */
final class DenialTimer {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** For a side that is about to get the list. The locks of a frozen instance can delay that by three seconds. */
    private static final Duration LONG_PATIENCE = Duration.ofSeconds(5);

    private long startedAt;
    private boolean wasPromising;

    void restart(long now) {
        startedAt = now;
    }

    /** {@code side} is null unless the database answers. */
    boolean hasExpired(@Nullable Side side, long now) {
        boolean isPromising =
                side != null && side.hasHalf() && side.snapshot().rivals().isEmpty();
        if (isPromising && !wasPromising) {
            restart(now);
        }
        wasPromising = isPromising;
        return now - startedAt >= (isPromising ? LONG_PATIENCE : PATIENCE).toNanos();
    }
}
