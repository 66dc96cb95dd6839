package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Mailboxes;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.mailbox.UsedKey;
import dev.dispatch.engine.model.mailbox.UsedKeys;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes repeated messages by their idempotency keys.
 *
 * <p>A repeat for an absent worker is {@linkplain #dropRepeat dropped} before it can create a worker, or count as a
 * dead letter. So while nobody has checked its key, such a message waits: in a mailbox without a worker for
 * {@link Succession#passOn}, or as a hidden dead letter for {@link #settle}. The status of the message says so, and is
 * stored.
 */
public final class RepeatFilter {

    private final Mailboxes mailboxes;
    private final ChangeTracker changes;
    private final RosterStatistics statistics;
    private final TurnLoopNotifier home;
    private final MailboxWriter writer;
    private final MessageOutcomes outcomes;

    /** Empty with a store. Keys then wait in {@link UnsavedMail}, until the store has them. */
    final UsedKeys keys = new UsedKeys();

    RepeatFilter(
            Mailboxes mailboxes,
            ChangeTracker changes,
            RosterStatistics statistics,
            TurnLoopNotifier home,
            MailboxWriter writer,
            MessageOutcomes outcomes) {
        this.mailboxes = mailboxes;
        this.changes = changes;
        this.statistics = statistics;
        this.home = home;
        this.writer = writer;
        this.outcomes = outcomes;
    }

    /**
     * Whether this roster has the idempotency key of a message. It forgets a key only when the store has it, or when
     * the key has expired.
     */
    boolean isRepeat(Envelope envelope, long now) {
        return hasKey(envelope.message(), now);
    }

    private boolean hasKey(Message message, long now) {
        String key = message.key();
        if (key == null) {
            return false;
        }
        UnsavedMail.Change unsaved =
                changes.hasStore() ? changes.log().mail().find(UsedKey.identity(message.name(), key)) : null;
        UsedKey used = unsaved != null ? (UsedKey) unsaved.item() : keys.find(message.name(), key);
        return used != null && used.expiresAt() > now;
    }

    boolean needsStore(Envelope envelope) {
        return changes.hasStore() && envelope.message().key() != null;
    }

    void recordKey(UsedKey key) {
        if (changes.hasStore()) {
            changes.mailChanged(key);
        } else {
            keys.add(key);
        }
    }

    /**
     * Returns true if a message for an ended worker is a repeat, and needs nothing more. Its caller gets the last state
     * or, if that is no longer kept, the initial one. Without either state, a call is no different from one to an
     * unknown name.
     */
    public boolean dropRepeat(Message message, @Nullable NewWorker initial, KeyCheck key, long now) {
        if (!key.isStored() && !hasKey(message, now)) {
            return false;
        }
        if (message.caller() == null) {
            return true;
        }
        WorkerSnapshot ended = lastEnded(message.name());
        byte[] state = ended != null && ended.endedAt() >= key.keptSince()
                ? WorkerEntry.of(ended).state()
                : key.lastState();
        if (state == null && initial != null) {
            state = initial.state();
        }
        if (state != null) {
            // No attempt has a token for this reply, and another replica may answer with another state
            outcomes.reply(message, Long.MIN_VALUE | Arrays.hashCode(state), state, "", now);
            home.askForSave();
        }
        return state != null;
    }

    /** Null if only the store can have the last worker of this name. */
    private @Nullable WorkerSnapshot lastEnded(String name) {
        WorkerSnapshot unsaved = changes.hasStore() ? changes.log().unsavedEnd(name) : null;
        return unsaved != null ? unsaved : statistics.lastEnded(name);
    }

    /** Drops a dead letter that has waited for the check of its key, or else lets it appear. Idempotent. */
    public void settle(UUID id, KeyCheck key, long now) {
        Envelope hidden = mailboxes.findDeadLetter(id);
        if (hidden == null || hidden.status() != Envelope.Status.UNCHECKED) {
            return;
        }
        if (dropRepeat(hidden.message(), null, key, now)) {
            writer.remove(hidden);
        } else {
            mailboxes.remove(hidden);
            outcomes.addDeadLetter(hidden, hidden.failure(), 0, now);
        }
    }
}
