package com.example.patterns;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * A delayed message: a reminder sends a note to the inbox of a user, unless it is cancelled first. A worker does one
 * thing at a time, so a change comes either before the delivery or after it. The phase tells the caller which.
 */
@Component
@Kind("reminders")
class DelayedMessage implements Receiver<DelayedMessage.Reminder, DelayedMessage.Change> {
    enum Phase {
        WAITING,
        SENT,
        CANCELLED
    }

    record Reminder(String user, String text, Instant at, Phase phase) {
        static Reminder of(String user, String text, Instant at) {
            // Checked now, because nobody waits for the error when the note is due
            Assert.isTrue(user.matches("[\\w.@-]{1,64}"), "A user has 1 to 64 of the characters A-Z a-z 0-9 _ . @ -");
            Assert.isTrue(StringUtils.hasText(text) && text.length() <= 1000, "A text has 1 to 1,000 characters");
            Assert.notNull(at, "The time is missing");
            return new Reminder(user, text, at, Phase.WAITING);
        }

        Reminder with(Instant at, Phase phase) {
            return new Reminder(user, text, at, phase);
        }
    }

    sealed interface Change extends WorkerMessage<Reminder> {}

    record Cancel() implements Change {}

    record Move(Instant to) implements Change {
        Move {
            Assert.notNull(to, "The time is missing");
        }
    }

    private final Workers<Inbox> inboxes;

    DelayedMessage(Workers<Inbox> inboxes) {
        this.inboxes = inboxes;
    }

    @Override
    public Reminder receive(Reminder reminder, Change change, Turn turn) {
        if (reminder.phase() != Phase.WAITING) {
            return reminder;
        }
        return change instanceof Move move
                ? reminder.with(move.to(), Phase.WAITING)
                : reminder.with(reminder.at(), Phase.CANCELLED);
    }

    @Override
    public Reminder turn(Reminder reminder, Turn turn) {
        if (reminder.phase() != Phase.WAITING || turn.dueAt().isBefore(reminder.at())) {
            return reminder; // a manual run must not send the note again, or early
        }
        inboxes.afterTurn(turn).send(reminder.user(), new Note(reminder.text()));
        return reminder.with(reminder.at(), Phase.SENT);
    }

    @Override
    public Schedule schedule(Reminder reminder) {
        return reminder.phase() == Phase.WAITING ? Schedule.at(reminder.at()) : Schedule.never();
    }

    record Inbox(long notes, String latest, Instant sentAt) {}

    record Note(String text) implements WorkerMessage<Inbox> {}

    /** Replace this receiver by your own. */
    @Component
    @Kind("inboxes")
    static class InboxWorker implements Receiver<Inbox, Note> {
        @Override
        public Inbox initial(String user) {
            return new Inbox(0, "", Instant.EPOCH);
        }

        @Override
        public Inbox receive(Inbox inbox, Note note, Turn turn) {
            return new Inbox(inbox.notes() + 1, note.text(), turn.dueAt());
        }
    }
}
