package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Mailboxes;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.roster.NameIndex;
import org.jspecify.annotations.Nullable;

/** Accepts or refuses a new message, and asks for an exchange when the message can be handled. */
public final class MessageIntake {

    /** The answer to a send. {@link #ACCEPTED} comes last, because a merge keeps the highest answer to a command. */
    public enum SendResult {
        NO_WORKER,
        FULL,
        ACCEPTED
    }

    private final EntryColumns workers;
    private final Mailboxes mailboxes;
    private final ChangeTracker changes;
    private final TurnLoopNotifier home;
    private final MailboxWriter writer;
    private final MessageOutcomes outcomes;
    private final RepeatFilter repeats;
    private final Succession succession;

    MessageIntake(
            EntryColumns workers,
            ChangeTracker changes,
            TurnLoopNotifier home,
            MailboxWriter writer,
            MessageOutcomes outcomes,
            RepeatFilter repeats,
            Succession succession) {
        this.workers = workers;
        this.mailboxes = workers.mailboxes;
        this.changes = changes;
        this.home = home;
        this.writer = writer;
        this.outcomes = outcomes;
        this.repeats = repeats;
        this.succession = succession;
    }

    /**
     * Adds a message to a mailbox with fewer than {@code limit} messages. The caller must deduplicate its commands.
     *
     * @param initial the worker to create if there is none; null to refuse the message then
     */
    public SendResult send(Message message, @Nullable NewWorker initial, KeyCheck key, int limit, long now) {
        return send(message, initial, key, limit, now, now);
    }

    private SendResult send(
            Message message, @Nullable NewWorker initial, KeyCheck key, int limit, long dueAt, long now) {
        if (mailboxes.contains(message.id())) {
            // A restored database repeats rows of the outbox, and the store has only one row for each id
            return SendResult.ACCEPTED;
        }
        if (workers.find(message.name()) == NameIndex.ABSENT && repeats.dropRepeat(message, initial, key, now)) {
            return SendResult.ACCEPTED;
        }
        SendResult result = check(message.name(), initial, limit);
        if (result == SendResult.ACCEPTED) {
            if (changes.isCallerWaiting()) {
                home.deferUntil(now + TurnLoopNotifier.SAVE_RECHECK_MILLIS);
            }
            boolean awaitsCheck =
                    key.result() == KeyCheck.Result.FAILED && workers.find(message.name()) == NameIndex.ABSENT;
            changes.messageArrived(append(message, awaitsCheck ? null : initial, dueAt, now));
            if (awaitsCheck) {
                home.askForExchange();
            }
            if (!changes.isCallerWaiting()) {
                wakeIfDue(message.name(), now);
            }
        }
        return result;
    }

    /**
     * Like {@link #send}, for a sender that has committed and cannot be refused. Returns false if the mailbox is full.
     */
    public boolean forward(Message message, @Nullable NewWorker initial, KeyCheck key, int limit, long now) {
        return forward(message, initial, key, limit, now, now);
    }

    /** Forwards a message that counts as due since an earlier time, and so goes before a later turn. */
    public boolean forward(
            Message message, @Nullable NewWorker initial, KeyCheck key, int limit, long dueAt, long now) {
        SendResult result = send(message, initial, key, limit, dueAt, now);
        if (result == SendResult.NO_WORKER) {
            outcomes.giveUp(message, "There is no such worker", key, now);
        }
        return result != SendResult.FULL;
    }

    SendResult check(String name, @Nullable NewWorker initial, int limit) {
        if (initial == null && workers.find(name) == NameIndex.ABSENT) {
            return SendResult.NO_WORKER;
        }
        return mailboxes.of(name).size() < limit ? SendResult.ACCEPTED : SendResult.FULL;
    }

    /** If the worker is absent and {@code initial} is null, the message waits for {@link Succession#passOn}. */
    Envelope append(Message message, @Nullable NewWorker initial, long dueAt, long now) {
        boolean creates =
                initial != null ? succession.create(initial, now) : workers.find(message.name()) == NameIndex.ABSENT;
        Envelope.Status status =
                creates && mailboxes.first(message.name()) == null ? Envelope.Status.CREATING : Envelope.Status.WAITING;
        Envelope envelope = new Envelope(message, mailboxes.lastPosition() + 1, status, dueAt);
        mailboxes.add(envelope);
        writer.refresh(message.name());
        return envelope;
    }

    /**
     * Asks for an exchange if a message has only waited for the save up to this mark. Must precede the comparison with
     * that mark.
     */
    void wakeForSaved(Mark saved) {
        for (UnsavedMail.Change change : changes.log().mail().changes()) {
            if (change.isAwaited()
                    && change.arrival() <= saved.number()
                    && change.item() instanceof Envelope envelope) {
                wakeIfDue(envelope.name(), envelope.dueAt());
            }
        }
    }

    private void wakeIfDue(String name, long now) {
        int slot = workers.find(name);
        if (slot == NameIndex.ABSENT) {
            return;
        }
        // A scheduled turn may have ended already, with a result that waits for the next batch
        WorkerEntry entry = workers.entryIfUnpacked(slot);
        boolean isInTurn = entry != null && entry.attempt() != null && !entry.isReceiving();
        if (isInTurn || workers.dueAt(slot) <= now) {
            home.askForExchange();
        }
    }
}
