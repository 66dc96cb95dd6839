package dev.dispatch.worker;

import java.time.Duration;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The settings of a kind, {@code dispatch.workers.<kind>.*}. They can differ between instances.
 *
 * @param limit how many turns run at once at an instance
 * @param timeout after which a turn is interrupted, and counts as failed
 * @param retryAfter the pause after the first failed attempt; each further one is twice as long
 * @param maxRetryAfter the longest pause
 * @param maxState the largest state
 * @param virtualThreads whether turns run on virtual threads, for kinds that only wait; needs Java 21
 * @param awaitStore whether a turn begins only when the store has the state before it
 */
record WorkerSettings(
        @DefaultValue("256") int limit,
        @DefaultValue("1m") Duration timeout,
        @DefaultValue("1s") Duration retryAfter,
        @DefaultValue("1h") Duration maxRetryAfter,
        @DefaultValue("64KB") DataSize maxState,
        @DefaultValue("false") boolean virtualThreads,
        @DefaultValue("false") boolean awaitStore) {
    WorkerSettings {
        if (limit < 1 || Stream.of(timeout, retryAfter, maxRetryAfter).anyMatch(time -> time.toMillis() < 1)) {
            throw new IllegalArgumentException("limit, timeout, retry-after and max-retry-after must be positive");
        }
    }

    /** The pause after so many failed attempts. */
    long retryMillis(int failedAttempts) {
        double pause = (double) retryAfter.toMillis() * Math.pow(2, failedAttempts - 1.0);
        return (long) Math.min(pause, (double) maxRetryAfter.toMillis());
    }
}
