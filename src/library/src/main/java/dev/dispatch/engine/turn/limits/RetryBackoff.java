package dev.dispatch.engine.turn.limits;

import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.turn.settings.WorkerSettings;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * Computes the delay of a retry: exponential backoff with jitter. The calls {@code run} and {@code update} can move a
 * retry; see {@code WorkerLifecycle}. After a crash or an {@link OutOfMemoryError}, {@code WorkerLifecycle.crash}
 * decides instead.
 */
public final class RetryBackoff {
    /** The process id of the test kit. Its retries have no jitter, because unit tests count them. */
    public static final UUID UNIT_TEST = new UUID(0, 0);

    private RetryBackoff() {}

    /**
     * The delay after this many failed attempts, before jitter. It doubles with each failure, up to
     * {@code max-retry-after}.
     */
    public static long delayMillis(WorkerSettings settings, int failedAttempts) {
        double delay = (double) settings.retryAfter().toMillis() * Math.pow(2, failedAttempts - 1.0);
        return (long) Math.min(delay, (double) settings.maxRetryAfter().toMillis());
    }

    /**
     * Shortens {@link #delayMillis} by up to half. The worker and its attempt decide by how much, so a simulation can
     * be replayed.
     */
    public static long jitteredMillis(WorkerSettings settings, int failedAttempts, WorkerSnapshot worker) {
        long delay = delayMillis(settings, failedAttempts);
        WorkerEntry entry = worker.entry();
        if (Objects.requireNonNull(entry.attempt()).process().equals(UNIT_TEST)) {
            return delay;
        }
        long seed = ((long) worker.name().hashCode() << Integer.SIZE)
                + Objects.hash(worker.enlistedAt(), worker.turns(), entry.failedAttempts());
        return delay - new SplittableRandom(seed).nextLong(delay / 2 + 1);
    }
}
