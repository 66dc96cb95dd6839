package dev.dispatch.engine.call;

import dev.dispatch.engine.cluster.protocol.HeapRegions;
import dev.dispatch.engine.cluster.protocol.MessageCommand;
import dev.dispatch.engine.model.MessageIntake.SendResult;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.mailbox.Rejections;
import dev.dispatch.engine.model.mailbox.Reply;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.store.outbox.CurrentTransaction;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.observation.FailureLog;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.worker.MailboxFullException;
import dev.dispatch.worker.MessageFailedException;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.InstantSource;
import java.util.NoSuchElementException;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts messages into the mailboxes of one kind. Thread-safe. */
record MessageSender<S>(
        WorkerEncoder<S> encoder,
        RosterClient rosters,
        ReplySource replies,
        KeyChecker keys,
        Supplier<CallerLimit> callers,
        FailureLog fullMailboxes,
        InstantSource clock) {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    void send(String name, WorkerMessage<S> message) {
        deliver(encoder.newMessage(name, message, clock.millis(), null));
    }

    S call(String name, WorkerMessage<S> message) {
        WorkerKind<S> kind = encoder.kind();
        requireFreeToWait();
        Reply reply = sendAndAwait(name, message);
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

    private Reply sendAndAwait(String name, WorkerMessage<S> message) {
        try (CallerLimit.Wait wait = callers.get().begin()) {
            return replies.await(
                    caller -> {
                        Message encoded = encoder.newMessage(name, message, clock.millis(), caller);
                        wait.admitMessage(encoded.key() != null);
                        deliver(encoded);
                        return encoded;
                    },
                    encoder.kind().settings().timeout().plus(StateUpdater.EXTRA_WAIT),
                    wait);
        }
    }

    /** Delivers a message whose sender has committed, and so cannot be refused. The sender has reserved the memory. */
    void forward(Message message, @Nullable NewWorker initial) {
        KeyCheck key = KeyCheck.NONE;
        if (message.key() != null) {
            if (offer(message, null, key) == SendResult.ACCEPTED) {
                return;
            }
            try {
                key = keys.check(message, 0);
            } catch (WorkersUnavailableException e) {
                key = deferCheck(message, e);
            }
        }
        rosters.change(message.name(), new MessageCommand.Forward(message, initial, key, clock.millis()));
    }

    private void requireFreeToWait() {
        if (CurrentTurn.isPresent()) {
            throw new IllegalStateException(
                    "call of %s is not allowed in a turn, because two workers could wait for each other; use afterTurn(turn).send"
                            .formatted(encoder.kind().name()));
        }
        if (CurrentTransaction.isWriting()) {
            throw new IllegalStateException(
                    "call of %s is not allowed in the transaction %s, because the worker could wait for its locks; use onCommit().send"
                            .formatted(encoder.kind().name(), CurrentTransaction.name()));
        }
    }

    /** Most workers exist, so the stored key and the initial state are fetched only when the roster has no worker. */
    private void deliver(Message message) {
        WorkerKind<S> kind = encoder.kind();
        rosters.reserve(HeapRegions.bytesOf(message));
        KeyCheck key =
                KeyCheck.notFound(clock.millis() - kind.settings().keepEnded().toMillis());
        SendResult result = offer(message, null, key);
        WorkersUnavailableException failedCheck = null;
        if (result == SendResult.NO_WORKER && message.key() != null) {
            try {
                key = keys.check(message, key.keptSince());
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
            rosters.reserve(HeapRegions.bytesOf(initial));
            result = offer(message, initial, key);
        }
        if (result == SendResult.FULL) {
            warnOfFullMailbox(message.name());
            throw new MailboxFullException("The mailbox of '%s' is full; dispatch.workers.%s.max-messages allows %d"
                    .formatted(message.name(), kind.name(), kind.settings().maxMessages()));
        }
    }

    /**
     * The exception alone can go unnoticed. For example, the listener of a broker skips a record that keeps failing.
     */
    private void warnOfFullMailbox(String name) {
        WorkerKind<S> kind = encoder.kind();
        fullMailboxes.log(
                name,
                "is full, so send and call throw MailboxFullException; check whether the worker is paused, failing or"
                        + " slow. Use onCommit().send, which waits for room, or raise dispatch.workers." + kind.name()
                        + ".max-messages (now " + kind.settings().maxMessages() + ")");
    }

    /** The roster keeps such a message, and creates its worker only when the store has answered. */
    private static KeyCheck deferCheck(Message message, WorkersUnavailableException reason) {
        log.debug("Cannot check the key of a message for {} now", message.name(), reason);
        return KeyCheck.FAILED;
    }

    private SendResult offer(Message message, @Nullable NewWorker initial, KeyCheck key) {
        int limit = encoder.kind().settings().maxMessages();
        MessageCommand send = new MessageCommand.Send(UUID.randomUUID(), message, initial, key, limit, clock.millis());
        return SendResult.values()[rosters.change(message.name(), send)];
    }
}
