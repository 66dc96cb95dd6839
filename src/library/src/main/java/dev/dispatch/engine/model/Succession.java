package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Mailboxes;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.grid.roster.NameIndex;
import dev.dispatch.grid.roster.Roster;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates workers for messages, and decides what becomes of the mailbox of a worker that has ended. */
public final class Succession {
    public static final String TERMINATED = "The worker was terminated";

    private final Roster roster;
    private final EntryColumns workers;
    private final Mailboxes mailboxes;
    private final WorkerLifecycle lifecycle;
    private final MailboxWriter writer;
    private final MessageOutcomes outcomes;
    private final RepeatFilter repeats;

    Succession(
            Roster roster,
            EntryColumns workers,
            WorkerLifecycle lifecycle,
            MailboxWriter writer,
            MessageOutcomes outcomes,
            RepeatFilter repeats) {
        this.roster = roster;
        this.workers = workers;
        this.mailboxes = workers.mailboxes;
        this.lifecycle = lifecycle;
        this.writer = writer;
        this.outcomes = outcomes;
        this.repeats = repeats;
    }

    boolean create(NewWorker worker, long now) {
        return roster.enlistIfAbsent(
                worker.name(), now, (name, enlistedAt) -> lifecycle.enlist(worker, enlistedAt, now));
    }

    /** A caller relies on this worker, so it stays even if the message that created it turns out to be a repeat. */
    void keepWorker(String name) {
        Envelope first = mailboxes.first(name);
        if (first != null && first.status() == Envelope.Status.CREATING && workers.find(name) != NameIndex.ABSENT) {
            writer.replaceFirst(first.with(Envelope.Status.WAITING));
        }
    }

    /** A repeat must not bring back a worker that has ended. If another message waits, that message decides. */
    void undoCreation(String name, long now) {
        int slot = workers.find(name);
        Envelope next = mailboxes.first(name);
        if (next != null) {
            writer.replaceFirst(next.with(Envelope.Status.CREATING));
        } else if (slot != NameIndex.ABSENT) {
            lifecycle.terminate(slot, workers.entry(slot), now);
        }
    }

    /** The first message of each mailbox that waits for {@link #passOn}, without its body. */
    public Stream<Message> awaitingSuccessor() {
        return writer.vacant().stream()
                .map(name -> Objects.requireNonNull(mailboxes.first(name))
                        .withBody(new byte[0])
                        .message());
    }

    /**
     * Drops the first message of a finished worker if it is a repeat, and else gives the mailbox to the successor.
     * Idempotent.
     */
    public void passOn(Message checked, KeyCheck key, @Nullable NewWorker successor, long now) {
        Envelope first = mailboxes.first(checked.name());
        if (first != null && first.id().equals(checked.id()) && writer.vacant().contains(first.name())) {
            if (repeats.dropRepeat(first.message(), successor, key, now)) {
                writer.remove(first);
            }
            passOn(first.name(), successor, first.id(), now);
        }
    }

    void passOn(String name, @Nullable NewWorker successor, @Nullable UUID checked, long now) {
        Envelope next = mailboxes.first(name);
        while (next != null && repeats.dropRepeat(next.message(), successor, KeyCheck.NONE, now)) {
            writer.remove(next);
            next = mailboxes.first(name);
        }
        if (next == null) {
            return;
        }
        boolean needsCheck = repeats.needsStore(next) && !next.id().equals(checked);
        if (successor != null && (needsCheck || create(successor, now))) {
            writer.replaceFirst(next.with(Envelope.Status.CREATING));
        } else {
            giveUpAll(name, "The worker has finished", now);
        }
    }

    /** A terminate also applies to a successor that does not exist yet. */
    void terminateSuccessors(Predicate<String> names, long now) {
        writer.vacant().stream().filter(names).sorted().toList().forEach(name -> giveUpAll(name, TERMINATED, now));
    }

    /** Turns the messages of a worker that has just ended into dead letters, except for repeats. */
    void giveUpAll(String name, String reason, long now) {
        for (Envelope first = mailboxes.first(name); first != null; first = mailboxes.first(name)) {
            if (repeats.dropRepeat(first.message(), null, KeyCheck.NONE, now)) {
                writer.remove(first);
                continue;
            }
            mailboxes.remove(first);
            if (repeats.needsStore(first)) {
                outcomes.addUnchecked(first, reason, now);
            } else {
                outcomes.addDeadLetter(first, reason, 0, now);
            }
        }
        writer.refresh(name);
    }
}
