package com.example.patterns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.example.patterns.DelayedMessage.Inbox;
import com.example.patterns.DelayedMessage.Reminder;
import dev.dispatch.worker.TestWorkers;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DelayedMessageTests {
    private static final Instant NOON = Instant.parse("2027-01-01T12:00:00Z");

    private final TestWorkers<Inbox> inboxes =
            new TestWorkers<>(new DelayedMessage.InboxWorker(), Inbox.class, NOON.minusSeconds(3600));
    private final TestWorkers<Reminder> reminders =
            new TestWorkers<>(new DelayedMessage(inboxes), Reminder.class, inboxes);

    @BeforeEach
    void remindAtNoon() {
        reminders.enlist("lunch", Reminder.of("Ada", "Lunch", NOON));
    }

    @Test
    void noteIsSentOnceAndOnTimeDespiteManualRuns() {
        reminders.run("lunch");
        assertSentOnceAt(NOON);
        reminders.run("lunch");
        assertSentOnceAt(NOON);
    }

    @Test
    void movedNoteIsSentAtItsNewTime() {
        reminders.call("lunch", new DelayedMessage.Move(NOON.plusSeconds(60)));

        assertSentOnceAt(NOON.plusSeconds(60));
    }

    @Test
    void noteThatIsMovedIntoThePastIsSentAtOnce() {
        reminders.call("lunch", new DelayedMessage.Move(Instant.EPOCH));

        assertSentOnceAt(reminders.now());
    }

    @Test
    void cancelJustBeforeTheDeliveryWinsForGood() {
        reminders.pass(Duration.ofHours(1).minusMillis(1));

        assertThat(reminders.call("lunch", new DelayedMessage.Cancel()).phase())
                .isEqualTo(DelayedMessage.Phase.CANCELLED);
        reminders.call("lunch", new DelayedMessage.Move(NOON));
        reminders.pass(Duration.ofDays(1));
        assertThat(inboxes.find("Ada")).isEmpty();
    }

    @Test
    void lateCancelLearnsThatTheNoteIsSent() {
        reminders.pass(Duration.ofHours(1));

        assertThat(reminders.call("lunch", new DelayedMessage.Cancel()).phase()).isEqualTo(DelayedMessage.Phase.SENT);
        assertSentOnceAt(NOON);
    }

    @Test
    void noteThatCouldNotBeDeliveredIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> Reminder.of("A".repeat(65), "Lunch", NOON));
    }

    private void assertSentOnceAt(Instant time) {
        reminders.pass(Duration.ofDays(1));
        assertThat(inboxes.find("Ada").orElseThrow().state()).isEqualTo(new Inbox(1, "Lunch", time));
    }
}
