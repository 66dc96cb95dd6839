package dev.dispatch.worker;

import dev.dispatch.engine.shard.worker.WorkerEntry.Failure;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a worker. Its state includes a message only after that message is handled.
 *
 * @param instance the name of the instance that owns the worker: {@code dispatch.instance-name}, or else its host and
 *     port, such as {@code shop-7d9f:5701}
 * @param nextTurn the time of the scheduled turn or of its retry; null if none is due before somebody updates or runs
 *     the worker
 * @param lastFailure why the last attempt of the present turn failed, or else that of the next message, with its type
 *     in front. Null if neither is failing
 */
public record Status<S>(
        String name,
        S state,
        String instance,
        @Nullable Instant nextTurn,
        boolean paused,
        @Nullable String lastFailure) {

    /**
     * Whether Dispatch itself has paused the worker, because its turn has failed {@code max-attempts} times, or has
     * crashed three instances. That lasts until the worker is resumed or retried, even if its state is updated. It is
     * also true if somebody has paused the worker during its last attempt, and that attempt has failed.
     */
    public boolean gaveUp() {
        return paused && lastFailure != null && Failure.saysGaveUp(lastFailure);
    }
}
