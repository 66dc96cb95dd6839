package dev.dispatch.worker;

import dev.dispatch.roster.Task;
import dev.dispatch.roster.WorkerSnapshot;
import dev.dispatch.schedule.Timing;
import dev.dispatch.state.StateCodec;
import dev.dispatch.state.StateCodec.Decoded;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * One kind of workers, as this instance knows it.
 *
 * @param worker the bean, which may need {@link Workers} itself
 */
record WorkerKind<S>(String name, Supplier<Worker<S>> worker, StateCodec<S> codec, WorkerSettings settings) {
    Timing timing(S state) {
        return Objects.requireNonNull(worker.get().schedule(state), "The schedule is null").timing;
    }

    /** Throws an {@link UnreadableStateException} if the state does not fit its type. */
    Decoded<S> read(WorkerSnapshot worker) {
        try {
            return codec.read(((Task) worker.state()).state());
        } catch (IllegalStateException e) {
            throw new UnreadableStateException(name, worker.name(), e);
        }
    }

    /** Writes a state, unless it is too large. */
    byte[] write(S state, Decoded<S> before) {
        return checked(codec.write(state, before));
    }

    byte[] write(S state) {
        return checked(codec.write(state));
    }

    private byte[] checked(byte[] json) {
        if (json.length > settings.maxState().toBytes()) {
            throw new IllegalArgumentException(
                    "A state of %,d bytes is too large; dispatch.workers.%s.max-state allows %,d"
                            .formatted(json.length, name, settings.maxState().toBytes()));
        }
        return json;
    }
}
