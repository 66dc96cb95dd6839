package dev.dispatch.engine.client;

import dev.dispatch.engine.cluster.protocol.UpdateCommand;
import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.common.ArrayBytes;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.observation.CauseChain;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the states of workers between their turns, with optimistic concurrency. It reads a worker, computes the new
 * state, and sends a compare-and-set. It retries after a conflict, and backs off while the worker takes a turn.
 * Thread-safe.
 */
final class StateUpdater<S> {

    /** An update or a call waits for the timeout of a turn, plus this time. */
    static final Duration EXTRA_WAIT = Duration.ofSeconds(5);

    private static final long MAX_BACKOFF_MILLIS = 200;

    private static final int IMMEDIATE_RETRIES = 8;

    private static final long YIELD_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final UpdateLocks locks = new UpdateLocks();
    final UpdateCommands<S> commands;
    private final WorkerKind<S> kind;
    private final WorkerEncoder<S> encoder;
    private final KindConnection<S> shards;
    private final InstantSource clock;

    StateUpdater(WorkerEncoder<S> encoder, KindConnection<S> shards, InstantSource clock) {
        this.encoder = encoder;
        this.shards = shards;
        this.clock = clock;
        this.kind = encoder.kind();
        this.commands = new UpdateCommands<>(kind, clock);
    }

    S update(String name, UnaryOperator<S> change, CallerLimit.Wait wait) {
        AtomicReference<S> after = new AtomicReference<>();
        betweenTurns(name, wait, worker -> {
            if (worker == null) {
                throw new NoSuchElementException("There is no worker '%s' in %s".formatted(name, kind.name()));
            }
            Decoded<S> before = kind.read(worker);
            Deadline deadline =
                    commands.deadline(worker, before::state); // first, as a change may modify a mutable state
            S state = Objects.requireNonNull(
                    change.apply(before.state()), "The update returned null instead of the new state");
            after.set(state);
            return replace(worker, commands.forUpdate(worker, deadline, state, encoder.encode(name, state, before)));
        });
        return Objects.requireNonNull(after.get());
    }

    /** {@code enlist} runs if there is no such worker, and returns false if another caller has just enlisted one. */
    void put(String name, S state, byte[] json, BooleanSupplier enlist, CallerLimit.Wait wait) {
        betweenTurns(name, wait, worker -> {
            if (worker == null) {
                return enlist.getAsBoolean() ? CommandHandler.UpdateResult.MADE : CommandHandler.UpdateResult.OUTDATED;
            }
            return replace(worker, commands.forPut(UUID.randomUUID(), worker, state, json));
        });
    }

    /** Replaces a state by JSON from the console, unless the worker has changed since the snapshot. Does not retry. */
    CommandHandler.UpdateResult edit(WorkerSnapshot worker, byte[] json) {
        Decoded<S> edited = kind.codec().readEdited(json, worker.entry().state());
        try {
            var _ = kind.timing(edited.state());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "The state has no schedule: " + CauseChain.of(e).message(), e);
        }
        byte[] written = encoder.encode(worker.name(), edited.state(), edited);
        return replace(worker, commands.forUpdate(worker, commands.deadline(worker), edited.state(), written));
    }

    /** Throws if a {@code put} from this thread would fail because both this thread and the worker are in a turn. */
    void requireReplaceable(String name) {
        WorkerSnapshot worker = CurrentTurn.isPresent() ? snapshot(name) : null;
        if (worker != null && worker.entry().attempt() != null) {
            throw busyInTurn(name);
        }
    }

    private CommandHandler.UpdateResult replace(WorkerSnapshot worker, UpdateCommand.UpdateWorker update) {
        shards.reserve(ArrayBytes.growth(worker.entry().state(), update.state()));
        return shards.change(worker.name(), update);
    }

    private @Nullable WorkerSnapshot snapshot(String name) {
        return shards.lookUp(encoder.checkLookup(name)).worker();
    }

    private static IllegalStateException busyInTurn(String name) {
        return new IllegalStateException(
                "%s takes a turn, and cannot be updated from within a turn: the two could wait for each other"
                        .formatted(name));
    }

    /** Reads a worker and tries a change, until the change is made. The worker is null if there is none. */
    private void betweenTurns(
            String name,
            CallerLimit.Wait wait,
            Function<@Nullable WorkerSnapshot, CommandHandler.UpdateResult> change) {
        long start = System.nanoTime();
        for (long pause = 1; ; pause = Math.min(2 * pause, MAX_BACKOFF_MILLIS)) {
            CommandHandler.UpdateResult result = locks.withLock(name, () -> attempt(name, change));
            if (result == CommandHandler.UpdateResult.MADE) {
                return;
            }
            if (result == CommandHandler.UpdateResult.BUSY && CurrentTurn.isPresent()) {
                throw busyInTurn(name);
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(kind.settings().timeout().plus(EXTRA_WAIT)) > 0) {
                throw new WorkersUnavailableException(
                        "%s was busy for %d s, and is not updated".formatted(name, waited.toSeconds()), null);
            }
            wait.admitRetry();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
        }
    }

    /** Retries a conflict without backoff, because a conflict means that another change has completed. */
    private CommandHandler.UpdateResult attempt(
            String name, Function<@Nullable WorkerSnapshot, CommandHandler.UpdateResult> change) {
        WorkerSnapshot worker = snapshot(name);
        if (worker != null && worker.entry().holds().update() > clock.millis()) {
            // Yield to a remote caller that has lost a conflict. It would always lose against local ones
            LockSupport.parkNanos(YIELD_NANOS);
            worker = snapshot(name);
        }
        CommandHandler.UpdateResult result = change.apply(worker);
        for (int retries = 0;
                result == CommandHandler.UpdateResult.OUTDATED && retries < IMMEDIATE_RETRIES;
                retries++) {
            result = change.apply(snapshot(name));
        }
        return result;
    }
}
