package dev.dispatch.engine.turn;

import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.WorkerEntry;
import dev.dispatch.engine.roster.application.WorkerEntry.Deadline;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.worker.Workers;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes when a retry is due: exponential backoff with jitter, capped by the schedule. The calls {@code run} and {@code update}
 * can move that time; see {@code WorkerLifecycle}. After a crash or an {@link OutOfMemoryError}, {@code CrashSuspicion} decides
 * instead.
 */
public final class RetryBackoff {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** The process id of the test kit. Its retries have no jitter, because unit tests count them. */
    public static final UUID UNIT_TEST = new UUID(0, 0);

    private RetryBackoff() {}

    /** The delay after this many failed attempts, before jitter. It doubles with each failure, up to {@code max-retry-after}. */
    public static long delayMillis(WorkerSettings settings, int failedAttempts) {
        double delay = (double) settings.retryAfter().toMillis() * Math.pow(2, failedAttempts - 1.0);
        return (long) Math.min(delay, (double) settings.maxRetryAfter().toMillis());
    }

    /** Shortens a delay by up to half. The worker and its attempt decide by how much, so a simulation can be replayed. */
    private static long jittered(long delay, WorkerSnapshot worker) {
        WorkerEntry entry = WorkerEntry.of(worker);
        if (Objects.requireNonNull(entry.attempt()).process().equals(UNIT_TEST)) {
            return delay;
        }
        long seed = ((long) worker.name().hashCode() << Integer.SIZE)
                + Objects.hash(worker.enlistedAt(), worker.turns(), entry.failedAttempts());
        return delay - new SplittableRandom(seed).nextLong(delay / 2 + 1);
    }

    /**
     * Returns the time of the retry: after the backoff, or at the next turn of the schedule if that comes first.
     *
     * @param worker as it was when the failed attempt began. This method adds the new failure to its count
     * @param state null if it cannot be read
     */
    static <S> long retryAt(
            WorkerKind<S> kind, WorkerSnapshot worker, @Nullable Decoded<S> state, Deadline deadline, long now) {
        WorkerEntry entry = WorkerEntry.of(worker);
        int counted = entry.failedAttempts() + 1 - entry.runs().earlyRetries();
        long retry = now + jittered(delayMillis(kind.settings(), Math.max(1, counted)), worker);
        try {
            return state == null
                    ? retry
                    : Math.min(retry, kind.timing(state.state()).latestRetry(deadline, now));
        } catch (RuntimeException | Error e) {
            log.debug("The schedule of {} ({}) failed, too", worker.name(), kind.name(), e);
            return retry;
        }
    }
}
