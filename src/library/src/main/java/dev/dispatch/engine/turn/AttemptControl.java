package dev.dispatch.engine.turn;

import dev.dispatch.engine.turn.limits.Pipeline;
import dev.dispatch.worker.Workers;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets other threads cancel or interrupt an attempt, as a {@code Future} does. An interrupt never reaches a later
 * attempt in the same thread. Thread-safe.
 */
final class AttemptControl {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** Null unless the attempt runs. */
    private @Nullable Thread thread;

    private @Nullable String interruption;
    private boolean isCancelled;
    private boolean isTimedOut;
    private boolean isStuck;
    private volatile long beganAt;
    private volatile boolean isAbandoned;

    /**
     * Begins the attempt in the calling thread. Returns false if the attempt was cancelled, or if its token is
     * withdrawn.
     */
    synchronized boolean begin(long token, Set<Long> withdrawn, long now) {
        if (isCancelled || (!withdrawn.isEmpty() && withdrawn.contains(token))) {
            return false;
        }
        thread = Thread.currentThread();
        beganAt = now;
        if (interruption != null) {
            thread.interrupt();
        }
        return true;
    }

    /** Begins the next message of a {@link Pipeline}, unless anything has tried to stop the attempt since it began. */
    synchronized boolean beginNext(long token, Set<Long> withdrawn, long now) {
        return interruption == null && begin(token, withdrawn, now);
    }

    /** Ends the attempt, and clears the interrupt of the calling thread. */
    synchronized void end() {
        thread = null;
        var _ = Thread.interrupted();
    }

    /** Why the attempt was interrupted; null if it was not. */
    synchronized @Nullable String interruption() {
        return interruption;
    }

    /** Whether the attempt was interrupted for another reason than its timeout. */
    synchronized boolean isAborted() {
        return interruption != null && !isTimedOut;
    }

    /** When the attempt or its latest message began, in epoch milliseconds; 0 before. */
    long beganAt() {
        return beganAt;
    }

    boolean hasBegun() {
        return beganAt != 0;
    }

    /** Keeps the attempt from beginning, or from going on with another message. Returns false if it has begun. */
    synchronized boolean cancel() {
        isCancelled = true;
        return !hasBegun();
    }

    /** Interrupts the attempt once, now or when it begins. */
    synchronized void interrupt(String reason) {
        if (interruption == null) {
            interruption = reason;
            if (thread != null) {
                thread.interrupt();
            }
        }
    }

    /**
     * Interrupts an attempt that has run for longer than its timeout. If the attempt still runs at the next call, logs
     * once that it is stuck.
     */
    synchronized void enforceTimeout(WorkerKind<?> kind, String worker, long ranMillis) {
        if (thread == null || ranMillis <= kind.settingsOf(worker).timeout().toMillis() || isStuck) {
            return;
        }
        if (interruption == null) {
            isTimedOut = true;
            interrupt("Interrupted after %d s, the limit of %s"
                    .formatted(ranMillis / 1_000, kind.timeoutSetting(worker)));
        } else {
            isStuck = true;
            log.warn(
                    "A turn of {} ({}) is stuck: the thread {} ignores its interrupt. The worker waits until that thread or this instance ends",
                    worker,
                    kind.name(),
                    thread.getName());
        }
    }

    /**
     * Notes that no result will come, because of an error. Allocates nothing, since that error may be an
     * {@link OutOfMemoryError}.
     */
    void abandon() {
        isAbandoned = true;
    }

    boolean isAbandoned() {
        return isAbandoned;
    }
}
