package dev.dispatch.engine.turn;

import dev.dispatch.engine.observation.TracePropagator;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.WorkerEntry;
import dev.dispatch.engine.schedule.Timing;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import io.micrometer.observation.ObservationRegistry;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One kind of workers, as this instance knows it.
 *
 * @param worker supplies the bean lazily, because the bean may inject {@link Workers} itself
 */
public record WorkerKind<S>(
        String name, Supplier<Worker<S>> worker, StateCodec<S> codec, WorkerSettings settings, TurnObserver observer) {
    private static final VarHandle TIMING = timingOfSchedule();

    /** Creates a kind without observations and traces. */
    public WorkerKind(String name, Supplier<Worker<S>> worker, StateCodec<S> codec, WorkerSettings settings) {
        this(
                name,
                worker,
                codec,
                settings,
                new TurnObserver(name, () -> ObservationRegistry.NOOP, TracePropagator.NONE));
    }

    /** The trace context of the calling thread, in which a new worker's first turn continues; null without a trace. */
    public @Nullable String trace() {
        return observer.traces().current();
    }

    private static VarHandle timingOfSchedule() {
        try {
            return MethodHandles.privateLookupIn(Schedule.class, MethodHandles.lookup())
                    .findVarHandle(Schedule.class, "timing", Timing.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Schedule has no timing", e);
        }
    }

    public Timing timing(S state) {
        Schedule schedule = Objects.requireNonNull(worker.get().schedule(state), "The schedule is null");
        return (Timing) TIMING.get(schedule);
    }

    /** The schedule of a worker in words. Throws what the codec or the application throws. */
    public String describeSchedule(WorkerSnapshot living) {
        return timing(codec.read(WorkerEntry.of(living).state()).state()).describe();
    }

    /** Throws an {@link UnreadableStateException} if the state does not fit its type. */
    public Decoded<S> read(WorkerSnapshot worker) {
        try {
            return codec.read(WorkerEntry.of(worker).state());
        } catch (IllegalStateException e) {
            throw new UnreadableStateException(name, worker.name(), e);
        }
    }

    /** Writes a state. Throws an {@link IllegalArgumentException} if it exceeds {@code max-state}. */
    public byte[] write(S state, Decoded<S> before) {
        return requireAllowedSize(codec.write(state, before));
    }

    public byte[] write(S state) {
        return requireAllowedSize(codec.write(state));
    }

    private byte[] requireAllowedSize(byte[] json) {
        if (json.length > settings.maxState().toBytes()) {
            throw new IllegalArgumentException(
                    "A state of %,d bytes is too large; dispatch.workers.%s.max-state allows %,d"
                            .formatted(json.length, name, settings.maxState().toBytes()));
        }
        return json;
    }
}
