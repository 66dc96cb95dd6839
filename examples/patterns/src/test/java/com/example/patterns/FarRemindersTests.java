package com.example.patterns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.ArgumentMatchers.startsWith;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doCallRealMethod;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.example.patterns.DelayedMessage.Inbox;
import com.example.patterns.FarReminders.Alarm;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;
import org.springframework.transaction.support.TransactionTemplate;

@SpringBootTest(
        properties = {"spring.datasource.url=jdbc:sqlite::memory:", "spring.datasource.hikari.maximum-pool-size=1"})
@AutoConfigureTestWorkers(start = "2027-01-01T00:00:00Z")
class FarRemindersTests {
    private static final Instant NOON = Instant.parse("2027-01-01T12:00:00Z");

    @MockitoSpyBean
    JdbcClient jdbc;

    @Autowired
    TransactionTemplate transaction;

    @Autowired
    FarReminders reminders;

    @Autowired
    TestWorkers<Alarm> alarms;

    @Autowired
    TestWorkers<Inbox> inboxes;

    @Autowired
    @Qualifier("recurring")
    TestWorkers<?> jobs;

    @BeforeEach
    void remindAtNoon() {
        jdbc.sql("DELETE FROM far_reminders").update();
        reminders.add(1, "Ada", "Lunch", NOON);
    }

    @Test
    void reminderHasAWorkerOnlyInItsLastHour() {
        passUntil(NOON.minusSeconds(3601));
        assertThat(alarms.stream()).isEmpty();

        passUntil(NOON.minusSeconds(1));
        assertThat(alarms.stream()).hasSize(1);
        assertThat(reminders.add(1, "Ada", "Dinner", NOON)).isFalse();
        alarms.run(onlyAlarm().name());

        assertSentOnceAt(NOON);
    }

    @Test
    void reminderThatIsDueBeforeTheNextRunIsOnTime() {
        reminders.cancel(1);
        jobs.step();
        Instant soon = alarms.now().plusSeconds(5);

        reminders.add(2, "Ada", "Lunch", soon.minusNanos(1));

        assertSentOnceAt(soon);
    }

    /** The job sets the alarm 60 minutes before noon. */
    @ParameterizedTest
    @ValueSource(ints = {61, 59, 0})
    void cancelWinsUntilTheAlarmRuns(int minutesLeft) {
        passUntil(NOON.minus(Duration.ofMinutes(minutesLeft)).minusMillis(1));
        alarms.jump(Duration.ofMillis(1));

        assertThat(reminders.cancel(1)).isTrue();

        assertNeverSent();
    }

    @ParameterizedTest
    @ValueSource(ints = {-45, -15, 0, 15, 600})
    void moveReplacesTheAlarm(int minutes) {
        passUntil(NOON.minus(Duration.ofMinutes(45)));
        Instant to = NOON.plus(Duration.ofMinutes(minutes));

        assertThat(reminders.move(1, to)).isTrue();

        assertSentOnceAt(to);
    }

    @Test
    void farReminderThatIsMovedIntoThePastIsSentAtOnce() {
        jobs.step();

        reminders.move(1, Instant.EPOCH);

        assertSentOnceAt(alarms.now());
    }

    @Test
    void cancelDuringTheJobWins() {
        beforeNextClaim(() -> reminders.cancel(1));

        assertNeverSent();
    }

    @ParameterizedTest
    @ValueSource(ints = {-59, 0, 600})
    void moveDuringTheJobWins(int minutes) {
        Instant to = NOON.plus(Duration.ofMinutes(minutes));
        beforeNextClaim(() -> reminders.move(1, to));

        assertSentOnceAt(to);
    }

    @Test
    void failedJobIsRolledBackAndRetried() {
        reminders.add(2, "Bob", "Lunch", NOON.plusMillis(1));
        passUntil(NOON.minusSeconds(3601));
        alarms.jump(Duration.ofMinutes(5));
        doCallRealMethod()
                .doThrow(new IllegalStateException("The connection is lost"))
                .doCallRealMethod()
                .when(jdbc)
                .sql(startsWith("UPDATE far_reminders SET alarm"));

        jobs.step();

        assertThat(alarms.stream()).isEmpty();
        assertSentOnceAt(NOON);
    }

    @Test
    void changeThatIsRolledBackLeavesTheAlarm() {
        passUntil(NOON.minusSeconds(60));

        transaction.executeWithoutResult(status -> {
            reminders.move(1, NOON.minusSeconds(30));
            status.setRollbackOnly();
        });

        assertSentOnceAt(NOON);
    }

    /** The alarm's transaction commits, but its instance crashes before the turn does. */
    @Test
    void repeatedTurnSendsNoSecondNoteAndLateChangesLearnOfTheFirst() {
        passUntil(NOON.minusMillis(1));
        alarms.jump(Duration.ofMillis(1));
        Turn lost = mock();
        when(lost.name()).thenReturn(onlyAlarm().name());
        when(lost.dueAt()).thenReturn(NOON);

        reminders.turn(onlyAlarm().state(), lost);

        assertThat(reminders.move(1, NOON.plusSeconds(60))).isFalse();
        assertThat(reminders.cancel(1)).isFalse();
        assertSentOnceAt(NOON);
    }

    @Test
    void firstRunAfterAnOutageSetsAllOverdueAndNearAlarms() {
        int overdue = 2 * FarReminders.BATCH;
        for (int i = 0; i < overdue; i++) {
            reminders.add(100 + i, "Bob", "Breakfast", NOON.minus(Duration.ofHours(5)));
        }
        jobs.step();

        alarms.jump(Duration.between(alarms.now(), NOON.minusSeconds(1)));
        alarms.pass(Duration.ZERO);

        assertThat(inboxes.find("Bob").orElseThrow().state().notes()).isEqualTo(overdue);
        assertThat(onlyAlarm().nextTurn()).isEqualTo(NOON);
        assertSentOnceAt(NOON);
    }

    @Test
    void noteThatCouldNotBeDeliveredIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> reminders.add(2, "A".repeat(65), "Lunch", NOON));
        assertThatIllegalArgumentException().isThrownBy(() -> reminders.move(1, Instant.MAX));
    }

    /** Makes a change after the job has read the row, and before it claims the row. */
    private void beforeNextClaim(Runnable change) {
        doAnswer(call -> {
                    change.run();
                    return call.callRealMethod();
                })
                .doCallRealMethod()
                .when(jdbc)
                .sql(startsWith("UPDATE far_reminders SET alarm"));
    }

    private Status<Alarm> onlyAlarm() {
        assertThat(alarms.stream()).hasSize(1);
        return alarms.stream().findAny().orElseThrow();
    }

    private void passUntil(Instant time) {
        alarms.pass(Duration.between(alarms.now(), time));
    }

    private void assertSentOnceAt(Instant time) {
        passUntilNothingIsLeft();
        assertThat(inboxes.find("Ada").orElseThrow().state()).isEqualTo(new Inbox(1, "Lunch", time));
    }

    private void assertNeverSent() {
        passUntilNothingIsLeft();
        assertThat(inboxes.find("Ada")).isEmpty();
    }

    private void passUntilNothingIsLeft() {
        alarms.pass(Duration.ofDays(1));
        assertThat(alarms.stream()).isEmpty();
        assertThat(jdbc.sql("SELECT * FROM far_reminders").query().listOfRows()).isEmpty();
    }
}
