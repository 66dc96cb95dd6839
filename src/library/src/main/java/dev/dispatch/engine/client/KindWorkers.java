package dev.dispatch.engine.client;

import dev.dispatch.engine.client.watch.Watches;
import dev.dispatch.engine.cluster.protocol.MessageCommand;
import dev.dispatch.engine.cluster.protocol.SendCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.PresentFailure;
import dev.dispatch.engine.shard.ShardMail.SendResult;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.Rejections;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.query.Paging;
import dev.dispatch.engine.shard.query.Paging.Page;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.observation.FailureLog;
import dev.dispatch.worker.Ended;
import dev.dispatch.worker.MailboxFullException;
import dev.dispatch.worker.MessageFailedException;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.WorkerPage;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.WorkerWatch;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link Workers} for one kind. Thread-safe.
 *
 * <p>The name of a worker decides which shard holds it, and any instance of the cluster may own that shard. So each
 * method that changes a worker encodes its arguments, builds a command, and passes the command to
 * {@link KindConnection#change}. In an application, that method retries until the owner has run the command and the
 * backups have it. With a store, it also waits until the {@code CommitLoop} of the owner has saved the change;
 * {@code dispatch.store.acknowledge} says what happens if the store is away. A retried command keeps its id, by which
 * the shard deduplicates it. At the owner, {@link CommandHandler} applies the command by the rules of
 * {@code WorkerLifecycle}.
 *
 * <p>Each method runs inside {@link CallerRules}, which may refuse it in the caller's transaction or turn.
 *
 * <p>No method here runs a turn. A command only makes a turn or a message due, and the {@code TurnLoop} of the owner
 * runs it.
 */
public class KindWorkers<S> implements Workers<S> {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    protected final Watches watches;
    final KindConnection<S> shards;
    final InstantSource clock;
    final WorkerEncoder<S> encoder;
    final Enlistments<S> enlistments;
    final StateUpdater<S> updater;
    final CallerRules rules;
    private final Eraser eraser;

    private final WorkerKind<S> kind;
    private final KindOnCommit<S> onCommit;
    private final FailureLog fullMailboxes;

    @SuppressWarnings("this-escape") // KindOnCommit only stores the reference
    public KindWorkers(KindConnection<S> shards, InstantSource clock) {
        this.kind = shards.kind();
        this.shards = shards;
        this.clock = clock;
        this.encoder = new WorkerEncoder<>(kind);
        this.enlistments = new Enlistments<>(encoder, shards, clock);
        this.updater = new StateUpdater<>(encoder, shards, clock);
        this.eraser = new Eraser(shards);
        this.onCommit = new KindOnCommit<>(this);
        this.watches = new Watches(kind.name(), shards, shards::pollWatches);
        this.rules = new CallerRules(shards);
        this.fullMailboxes = new FailureLog(
                kind.name(),
                "The mailbox of",
                "More messages to " + kind.name() + " find a full mailbox",
                () -> TimeUnit.MILLISECONDS.toNanos(clock.millis()));
    }

    // ---- New workers

    @Override
    public boolean enlist(String name, S state) {
        return enlist(Collections.singletonMap(name, state)) > 0; // unlike Map.of, this leaves null to our checks
    }

    @Override
    public long enlist(Map<String, S> states) {
        return rules.apply(Operation.ENLIST, _ -> enlistments.enlist(states));
    }

    /** Pauses a worker, and enlists it in the same step if its name is free. Returns whether it was enlisted. */
    boolean enlistPaused(NewWorker worker) {
        var command = new WorkerCommand.EnlistPaused(UUID.randomUUID(), NewWorkers.of(List.of(worker)), clock.millis());
        return rules.apply(Operation.ENLIST, _ -> shards.change(worker.name(), command) > 0);
    }

    // ---- Messages

    /** Returns when the message is safe in the mailbox. The worker receives it later. */
    @Override
    public void send(String name, WorkerMessage<S> message) {
        Message encoded = encoder.newMessage(name, message, clock.millis(), null);
        rules.run(encoded.key() == null ? Operation.SEND : Operation.SEND_WITH_KEY, _ -> deliver(encoded));
    }

    /**
     * Sends a message that names this caller, and waits for the reply. The owner pushes the reply when the worker has
     * received the message; with a store, it does so after the save of the new state. If the push gets lost, the
     * {@link ReplyWaiter} gets the reply from the shard, which it asks a few times a second. The message itself need
     * not be saved before the worker receives it, because the caller waits for the save of the result.
     */
    @Override
    public S call(String name, WorkerMessage<S> message) {
        requireNotPaused();
        boolean hasKey = Objects.requireNonNull(message, "The message is null").idempotencyKey() != null;
        Reply reply = rules.apply(
                hasKey ? Operation.CALL_WITH_KEY : Operation.CALL,
                caller -> shards.awaitReply(
                        address -> {
                            Message encoded = encoder.newMessage(name, message, clock.millis(), address);
                            deliver(encoded);
                            return encoded;
                        },
                        kind.settings().timeout().plus(StateUpdater.EXTRA_WAIT),
                        caller.admission()));
        byte[] state = reply.state();
        if (state == null) {
            throw new MessageFailedException(reply.failure(), Rejections.reasonOf(reply.failure()));
        }
        try {
            return kind.codec().read(state).state();
        } catch (IllegalStateException e) {
            throw new UnreadableStateException(kind.name(), reply.name(), e);
        }
    }

    private void requireNotPaused() {
        shards.kindPause().ifPresent(pause -> {
            throw new WorkersUnavailableException(
                    "The kind %s has been paused since %s, so the message is not sent; resume the kind in the console"
                            .formatted(pause.kind(), pause.at()),
                    null);
        });
    }

    /**
     * Puts a message into the mailbox of its worker. Most workers exist, so one command is usually enough. If the shard
     * has no such worker, the message may be a repeat for a worker that has ended, which only the store knows.
     * Otherwise the message creates the worker with the state from {@code Receiver.initial}.
     */
    private void deliver(Message message) {
        shards.reserve(message.heapBytes());
        KeyCheck key =
                KeyCheck.notFound(clock.millis() - kind.settings().keepEnded().toMillis());
        SendResult result = offer(message, null, key);
        WorkersUnavailableException failedCheck = null;
        if (result == SendResult.NO_WORKER && message.key() != null) {
            try {
                key = shards.store().checkKey(message, key.keptSince());
            } catch (WorkersUnavailableException e) {
                failedCheck = e;
                key = deferCheck(message, e);
            }
            result = key.isStored() ? offer(message, null, key) : result;
        }
        if (result == SendResult.NO_WORKER) {
            NewWorker initial = encoder.initialWorker(message.name(), clock.millis());
            if (initial == null && failedCheck != null) {
                throw failedCheck; // only the store can tell a repeat from a message for an unknown name
            }
            if (initial == null) {
                throw new NoSuchElementException(
                        "There is no worker '%s' in %s; enlist it first, or let Receiver.initial return its state"
                                .formatted(message.name(), kind.name()));
            }
            shards.reserve(initial.heapBytes());
            result = offer(message, initial, key);
        }
        if (result == SendResult.FULL) {
            warnOfFullMailbox(message.name());
            throw new MailboxFullException("The mailbox of '%s' is full; dispatch.workers.%s.max-messages allows %d"
                    .formatted(message.name(), kind.name(), kind.settings().maxMessages()));
        }
    }

    private SendResult offer(Message message, @Nullable NewWorker initial, KeyCheck key) {
        int limit = kind.settings().maxMessages();
        SendCommand send = new SendCommand.Send(UUID.randomUUID(), message, initial, key, limit);
        return shards.change(message.name(), send);
    }

    /** Delivers a message whose sender has committed, and so cannot be refused. The sender has reserved the memory. */
    void forward(Message message, @Nullable NewWorker initial) {
        rules.run(
                Operation.SEND_WITH_KEY, _ -> deliverBeyondLimit(message, initial)); // a turn may do this without a key
    }

    private void deliverBeyondLimit(Message message, @Nullable NewWorker initial) {
        KeyCheck key = KeyCheck.NONE;
        if (message.key() != null) {
            if (offer(message, null, key) == SendResult.ACCEPTED) {
                return;
            }
            try {
                key = shards.store().checkKey(message, 0);
            } catch (WorkersUnavailableException e) {
                key = deferCheck(message, e);
            }
        }
        shards.change(message.name(), new MessageCommand.Forward(message, initial, key));
    }

    /** The shard keeps a message whose key could not be checked, and creates its worker once the store answers. */
    private static KeyCheck deferCheck(Message message, WorkersUnavailableException reason) {
        log.debug("Cannot check the key of a message for {} now", message.name(), reason);
        return KeyCheck.FAILED;
    }

    /**
     * The exception alone can go unnoticed. For example, the listener of a broker skips a record that keeps failing.
     */
    private void warnOfFullMailbox(String name) {
        fullMailboxes.log(
                name,
                "is full, so send and call throw MailboxFullException; check whether the worker is paused, failing or"
                        + " slow. Use onCommit().send, which waits for room, or raise dispatch.workers." + kind.name()
                        + ".max-messages (now " + kind.settings().maxMessages() + ")");
    }

    // ---- Changes of a living worker

    /** Reads the state, and replaces it by a compare-and-set between two turns. */
    @Override
    public S update(String name, UnaryOperator<S> change) {
        return rules.apply(Operation.UPDATE, caller -> updater.update(name, change, caller.admission()));
    }

    @Override
    public void put(String name, S state) {
        byte[] json = encoder.encode(name, state);
        rules.run(
                Operation.PUT,
                caller -> updater.put(
                        name, state, json, () -> enlistments.enlistForPut(name, state), caller.admission()));
    }

    @Override
    public boolean run(String name) {
        return rules.apply(Operation.RUN, _ -> control(name, CommandHandler.Control.RUN));
    }

    @Override
    public boolean pause(String name) {
        return rules.apply(Operation.PAUSE, _ -> control(name, CommandHandler.Control.PAUSE));
    }

    @Override
    public boolean resume(String name) {
        return rules.apply(Operation.RESUME, _ -> control(name, CommandHandler.Control.RESUME));
    }

    @Override
    public boolean terminate(String name) {
        return rules.apply(Operation.TERMINATE, _ -> shards.terminate(UUID.randomUUID(), named(name)) > 0);
    }

    @Override
    public long terminateAll(WorkerQuery query) {
        return rules.apply(
                Operation.TERMINATE_ALL,
                _ -> shards.terminate(
                        UUID.randomUUID(), shards.finder().forChange(queries().selection(query))));
    }

    @Override
    public void erase(String name) {
        rules.run(Operation.ERASE, _ -> eraser.erase(encoder.checkLookup(name)));
    }

    @Override
    public long eraseAll(WorkerQuery query) {
        return eraseAll(queries().selection(query), Long.MAX_VALUE);
    }

    long eraseAll(Selection selection, long until) {
        return rules.apply(Operation.ERASE_ALL, _ -> eraser.eraseAll(selection, until));
    }

    private QueryTranslator queries() {
        return new QueryTranslator(new StateFields(kind.codec()), clock);
    }

    private boolean control(String name, CommandHandler.Control control) {
        return shards.change(named(name), part -> new WorkerCommand.ControlWorkers(UUID.randomUUID(), part, control))
                > 0;
    }

    private Selection named(String name) {
        return Selection.of(encoder.checkLookup(name));
    }

    // ---- Changes that belong to a commit

    /**
     * These changes follow the caller's transaction. If it is on the database of the store, they become rows of the
     * outbox, which the owner applies after the commit.
     */
    @Override
    public OnCommit<S> onCommit() {
        return onCommit;
    }

    /** These changes become part of the turn's result, and are applied only if the shard accepts that result. */
    @Override
    public OnCommit<S> afterTurn(Turn turn) {
        return new DeferredChanges.AfterTurn<>(this, turn);
    }

    // ---- Reads. They ask the shard, which has the latest state. Only an ended worker may need the store

    @Override
    public Optional<Status<S>> find(String name) {
        return rules.apply(
                Operation.READ,
                _ -> status(shards.lookUp(encoder.checkLookup(name)).worker()));
    }

    @Override
    public Stream<Status<S>> stream() {
        return rules.apply(Operation.READ, _ -> shards.workers().map(this::statusOf));
    }

    @Override
    public WorkerPage<S> page(WorkerQuery query, int number, int size) {
        Paging paging = new Paging(number, size);
        Page page = rules.apply(
                Operation.READ,
                _ -> shards.finder().page(queries().selection(query), queries().order(query), paging));
        return new WorkerPage<>(page.workers().stream().map(this::statusOf).toList(), number, size, page.total());
    }

    @Override
    public long count(WorkerQuery query) {
        return rules.apply(Operation.READ, _ -> shards.finder().count(queries().selection(query)));
    }

    @Override
    public Map<String, Long> countByInstance() {
        // Only the sizes matter, so the sweep names no real instance
        return rules
                .apply(Operation.READ, _ -> shards.query(shards.keys(), new ShardQuery.Sweep(new UUID(0, 0))))
                .entrySet()
                .stream()
                .filter(shard -> shard.getValue().workers() > 0)
                .collect(Collectors.toUnmodifiableMap(
                        shard -> shards.ownerName(shard.getKey()),
                        shard -> (long) shard.getValue().workers(),
                        Long::sum));
    }

    @Override
    public String instanceOf(String name) {
        return rules.apply(Operation.READ, _ -> shards.instanceOf(encoder.checkLookup(name)));
    }

    @Override
    public WorkerWatch watch(String name, Consumer<? super Optional<Status<S>>> listener) {
        Objects.requireNonNull(listener, "The listener is null");
        return rules.apply(Operation.READ, _ -> watches.add(encoder.checkLookup(name), this::status, listener));
    }

    private Optional<Status<S>> status(@Nullable WorkerSnapshot found) {
        return Optional.ofNullable(found).map(this::statusOf);
    }

    private Status<S> statusOf(WorkerSnapshot worker) {
        WorkerEntry entry = worker.entry();
        return new Status<>(
                worker.name(),
                kind.read(worker).state(),
                shards.instanceOf(worker.name()),
                worker.nextTurnAt() == Deadline.NEVER ? null : Instant.ofEpochMilli(worker.nextTurnAt()),
                entry.paused(),
                PresentFailure.text(worker));
    }

    @Override
    public Optional<Ended<S>> findEnded(String name) {
        if (rules.apply(
                Operation.READ, _ -> shards.lookUp(encoder.checkLookup(name)).worker() != null)) {
            return Optional.empty();
        }
        // A full save ends the rows of missing workers. It knows neither their cause nor their last state
        return lastEnd(name).filter(end -> end.cause() != null).map(this::ended);
    }

    /** Finds the end of a worker that is absent. Asks the shard first, because ends move from there to the store. */
    Optional<WorkerSnapshot> lastEnd(String name) {
        long since = clock.millis() - kind.settings().keepEnded().toMillis();
        return shards.query(Set.of(shards.key(name)), new ShardQuery.FindLastEnd(name)).values().stream()
                .flatMap(found -> Stream.ofNullable(found.worker()))
                .filter(ended -> ended.endedAt() >= since)
                .findAny()
                .or(() -> rules.apply(Operation.FIND_ENDED, _ -> shards.store().findEnded(name, since)));
    }

    private Ended<S> ended(WorkerSnapshot worker) {
        WorkerEntry.Failure failure = worker.entry().failure();
        return new Ended<>(
                worker.name(),
                kind.read(worker).state(),
                Instant.ofEpochMilli(worker.endedAt()),
                worker.cause() != WorkerSnapshot.Cause.FINISHED,
                failure == null ? null : failure.message());
    }
}
