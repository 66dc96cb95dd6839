package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Mailboxes;
import dev.dispatch.engine.model.value.FollowUp;
import dev.dispatch.engine.model.value.TurnEffects;
import dev.dispatch.engine.model.value.TurnResult;
import dev.dispatch.engine.model.value.WorkerEntry;
import java.util.Objects;

/**
 * Applies the result of an attempt to the mail. The new state, the removal of the message, the idempotency key and the
 * follow-ups are one change, which one transaction saves.
 */
final class MessageResults {

    private final EntryColumns workers;
    private final Mailboxes mailboxes;
    private final WorkerLifecycle lifecycle;
    private final ChangeTracker changes;
    private final TurnLoopNotifier home;
    private final FollowUpQueue followUps;
    private final MailboxWriter writer;
    private final MessageOutcomes outcomes;
    private final RepeatFilter repeats;
    private final Succession succession;

    MessageResults(
            EntryColumns workers,
            WorkerLifecycle lifecycle,
            ChangeTracker changes,
            TurnLoopNotifier home,
            FollowUpQueue followUps,
            MailboxWriter writer,
            MessageOutcomes outcomes,
            RepeatFilter repeats,
            Succession succession) {
        this.workers = workers;
        this.mailboxes = workers.mailboxes;
        this.lifecycle = lifecycle;
        this.changes = changes;
        this.home = home;
        this.followUps = followUps;
        this.writer = writer;
        this.outcomes = outcomes;
        this.repeats = repeats;
        this.succession = succession;
    }

    /**
     * Applies the result of an attempt that has handled the first message of a worker. {@link #commitEffects} must
     * follow.
     */
    void endAttempt(int slot, WorkerEntry entry, TurnResult result, long now) {
        Envelope first = Objects.requireNonNull(workers.firstMessage(slot));
        boolean undoesCreation =
                result.outcome() == TurnResult.Outcome.DUPLICATE && first.status() == Envelope.Status.CREATING;
        switch (result.outcome()) {
            case POSTPONED -> {
                writer.replaceFirst(
                        first.postponed(result.failure(), result.next().at()));
                lifecycle.abandon(slot, entry);
                return;
            }
            case FAILED ->
                writer.replaceFirst(first.failed(result.failure(), result.next().at(), now));
            case GAVE_UP -> {
                mailboxes.remove(first);
                outcomes.addDeadLetter(first.failed(result.failure(), now, now), result.failure(), result.token(), now);
            }
            default -> {
                writer.remove(first);
                if (!undoesCreation || !repeats.dropRepeat(first.message(), null, KeyCheck.STORED, now)) {
                    outcomes.reply(
                            first.message(),
                            result.token(),
                            Objects.requireNonNullElse(result.state(), entry.state()),
                            "",
                            now);
                }
            }
        }
        if (result.outcome() == TurnResult.Outcome.FINISHED) {
            lifecycle.finish(slot, entry, result, now);
        } else {
            lifecycle.receive(slot, entry, result, now);
        }
        if (undoesCreation) {
            succession.undoCreation(first.name(), now);
        }
        home.askForSave();
    }

    /**
     * Completes the result of any attempt: records its key and follow-ups, and passes on the messages of a finished
     * worker.
     */
    void commitEffects(TurnResult result, long now) {
        TurnEffects effects = result.effects();
        if (effects != null) {
            if (effects.key() != null) {
                repeats.recordKey(effects.key());
            }
            effects.followUps().forEach(this::recordFollowUp);
        }
        if (result.outcome() == TurnResult.Outcome.FINISHED) {
            succession.passOn(result.name(), effects == null ? null : effects.successor(), null, now);
        }
    }

    private void recordFollowUp(FollowUp followUp) {
        if (changes.hasStore()) {
            changes.mailChanged(followUp);
        } else {
            followUps.add(followUp);
        }
        home.askForSave();
    }
}
