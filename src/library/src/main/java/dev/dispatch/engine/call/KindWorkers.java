package dev.dispatch.engine.call;

import dev.dispatch.engine.cluster.KindPause;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.CommandHandler;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.observation.FailureLog;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.roster.WorkerName;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.worker.Ended;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.WorkerWatch;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Workers} for one kind. It passes each call to the class that does that job. Thread-safe.
 *
 * <p>With a store, a change then goes through {@code DurableClient} and {@code CommandDelivery} to
 * {@code DurableCommand}, which runs at the owner.
 */
public class KindWorkers<S> implements Workers<S> {

    private final RollbackWarnings rollbacks;

    protected final Watches watches;
    final RosterClient rosters;
    final InstantSource clock;
    final WorkerReader<S> reader;
    final WorkerEncoder<S> encoder;
    final WorkerEnlister<S> enlister;
    final StateUpdater<S> updater;
    final MessageSender<S> sender;
    final KindOnCommit<S> onCommit;

    /** Set when the engine starts, which finds the connection pools. */
    final AtomicReference<CallerLimit> callers = new AtomicReference<>(CallerLimit.NONE);

    /** Null while the kind runs. */
    volatile @Nullable KindPause pause;

    @SuppressWarnings("this-escape") // KindOnCommit only stores the reference
    public KindWorkers(
            WorkerKind<S> kind,
            RosterClient rosters,
            ReplySource replies,
            KeyChecker keys,
            StoredEnds ends,
            InstantSource clock) {
        this.rosters = rosters;
        this.clock = clock;
        this.rollbacks = new RollbackWarnings(kind.name());
        this.reader = new WorkerReader<>(kind, rosters, ends, clock);
        this.encoder = new WorkerEncoder<>(kind);
        this.enlister = new WorkerEnlister<>(encoder, rosters, clock);
        this.updater = new StateUpdater<>(encoder, reader, enlister, rosters, callers::get, clock);
        this.watches = new Watches(kind.name(), rosters);
        FailureLog fullMailboxes = new FailureLog(
                kind.name(),
                "The mailbox of",
                "More messages to " + kind.name() + " find a full mailbox",
                () -> TimeUnit.MILLISECONDS.toNanos(clock.millis()));
        this.sender = new MessageSender<>(encoder, rosters, replies, keys, callers::get, fullMailboxes, clock);
        this.onCommit = new KindOnCommit<>(this);
    }

    @Override
    public OnCommit<S> onCommit() {
        return onCommit;
    }

    @Override
    public OnCommit<S> afterTurn(Turn turn) {
        return new AfterTurn<>(this, turn);
    }

    @Override
    public void send(String name, WorkerMessage<S> message) {
        rollbacks.checkSend();
        onCommit.awaitListeners(name);
        sender.send(name, message);
    }

    @Override
    public S call(String name, WorkerMessage<S> message) {
        KindPause present = pause;
        if (present != null) {
            throw new WorkersUnavailableException(
                    "The kind %s has been paused since %s, so the message is not sent; resume the kind in the console"
                            .formatted(present.kind(), present.at()),
                    null);
        }
        onCommit.awaitListeners(name);
        return sender.call(name, message);
    }

    @Override
    public boolean enlist(String name, S state) {
        return enlist(Collections.singletonMap(name, state)) > 0; // unlike Map.of, this leaves null to our checks
    }

    @Override
    public long enlist(Map<String, S> states) {
        rollbacks.check("enlist");
        states.keySet().forEach(onCommit::awaitListeners);
        return enlister.enlist(states);
    }

    @Override
    public Optional<Status<S>> find(String name) {
        onCommit.awaitListeners(name);
        return reader.find(name);
    }

    @Override
    public WorkerWatch watch(String name, Consumer<? super Optional<Status<S>>> listener) {
        Objects.requireNonNull(listener, "The listener is null");
        return watches.add(WorkerName.withSpaces(name), worker -> reader.report(worker, listener, watches.problems));
    }

    @Override
    public Optional<Ended<S>> findEnded(String name) {
        onCommit.awaitListeners(name);
        return reader.findEnded(name);
    }

    @Override
    public Stream<Status<S>> stream() {
        onCommit.awaitAllListeners();
        return reader.stream();
    }

    @Override
    public S update(String name, UnaryOperator<S> change) {
        rollbacks.check("update");
        onCommit.awaitListeners(name);
        return updater.update(name, change);
    }

    @Override
    public void put(String name, S state) {
        byte[] json = encoder.encode(name, state);
        rollbacks.check("put");
        onCommit.awaitListeners(name);
        updater.put(name, state, json);
    }

    @Override
    public boolean run(String name) {
        rollbacks.check("run");
        return steer(name, CommandHandler.Control.RUN);
    }

    @Override
    public boolean pause(String name) {
        rollbacks.check("pause");
        return steer(name, CommandHandler.Control.PAUSE);
    }

    @Override
    public boolean resume(String name) {
        rollbacks.check("resume");
        return steer(name, CommandHandler.Control.RESUME);
    }

    @Override
    public boolean terminate(String name) {
        rollbacks.check("terminate");
        onCommit.awaitListeners(name);
        return rosters.terminate(UUID.randomUUID(), named(name), clock.millis()) > 0;
    }

    private boolean steer(String name, CommandHandler.Control steering) {
        onCommit.awaitListeners(name);
        return rosters.change(
                        named(name),
                        part -> new WorkerCommand.ControlWorkers(UUID.randomUUID(), part, steering, clock.millis()))
                > 0;
    }

    private static WorkerSelection named(String name) {
        return WorkerSelection.named(List.of(WorkerName.withSpaces(name)));
    }
}
