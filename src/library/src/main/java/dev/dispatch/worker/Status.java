package dev.dispatch.worker;

import dev.dispatch.engine.model.value.WorkerEntry.Failure;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a worker. Its state includes a message only after that message is handled. {@code nextTurn} and
 * {@code lastFailure} describe the scheduled turn, and ignore messages.
 *
 * @param instance the name of the instance that owns the worker: {@code dispatch.instance-name}, or else its host and
 *     port, such as {@code shop-7d9f:5701}
 * @param nextTurn null if none is due before somebody updates or runs the worker
 * @param lastFailure why the last attempt of the present turn failed; null if none has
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
     * crashed three instances. An update clears this together with {@code lastFailure}, although the worker stays
     * paused. It is also true if somebody has paused the worker during its last attempt, and that attempt has failed.
     */
    public boolean gaveUp() {
        return paused
                && lastFailure != null
                && (lastFailure.startsWith(Failure.GAVE_UP) || lastFailure.startsWith(Failure.CRASHED));
    }
}
