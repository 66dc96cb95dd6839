package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link Turn#snooze} does to a turn and to a message. A worker appends its messages, and "T" for a turn. */
class SnoozeTests {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Consumer<Turn> SNOOZE = turn -> turn.snooze(MINUTE);

    record Note(String text) implements WorkerMessage<String> {}

    private record Attempt(String id, Instant dueAt, int number) {}

    /** What the next attempts do, instead of succeeding. */
    private final Deque<Consumer<Turn>> script = new ArrayDeque<>();

    private final List<Attempt> attempts = new ArrayList<>();
    private Schedule schedule = Schedule.never();
    private String afterScript = "";

    private final TestWorkers<String> notes = new TestWorkers<>(
                    new Receiver<String, Note>() {
                        @Override
                        public String receive(String state, Note note, Turn turn) {
                            return state + take(turn, note.text());
                        }

                        @Override
                        public String turn(String state, Turn turn) {
                            return state + take(turn, "T");
                        }

                        @Override
                        public Schedule schedule(String state) {
                            return schedule;
                        }
                    },
                    String.class,
                    Instant.EPOCH)
            .maxAttempts(2);

    private String take(Turn turn, String text) {
        attempts.add(new Attempt(turn.id(), turn.dueAt(), turn.attempt()));
        if (script.isEmpty()) {
            return text;
        }
        script.remove().accept(turn);
        return afterScript;
    }

    private static void fail(Turn turn) {
        turn.retryAfter(MINUTE);
        throw new IllegalStateException("Out of order");
    }

    private void enlist(Schedule first) {
        schedule = first;
        notes.enlist("Ada", "");
    }

    private Status<String> ada() {
        return notes.find("Ada").orElseThrow();
    }

    @Test
    void snoozedMessageUsesNoAttemptAndStaysFirst() {
        script.addAll(Collections.nCopies(20, SNOOZE));
        enlist(Schedule.never());
        notes.send("Ada", new Note("a"));
        notes.send("Ada", new Note("b"));

        notes.pass(Duration.ofMinutes(20).minusMillis(1));
        assertThat(ada().state()).isEmpty();
        notes.pass(Duration.ofMillis(1));

        assertThat(ada().state()).isEqualTo("ab");
        assertThat(attempts.subList(0, 21))
                .containsOnly(new Attempt(attempts.getFirst().id(), Instant.EPOCH, 1));
        assertThat(notes.deadLetters()).isEmpty();
    }

    @Test
    void snoozedTurnKeepsItsIdAndItsDeadlineAndBlocksNoMessage() {
        Instant one = Instant.EPOCH.plus(Duration.ofHours(1));
        script.addAll(Collections.nCopies(70, SNOOZE));
        enlist(Schedule.cron("0 0 * * * *", ZoneOffset.UTC));
        notes.pass(Duration.ofMinutes(129));
        assertThat(attempts)
                .hasSize(70)
                .containsOnly(new Attempt(attempts.getFirst().id(), one, 1));

        assertThat(notes.call("Ada", new Note("a"))).isEqualTo("a");
        assertThat(ada().nextTurn()).isEqualTo(notes.now().plus(MINUTE));
        assertThat(ada().lastFailure()).isNull();
        notes.pass(MINUTE);

        assertThat(ada().state()).isEqualTo("aT");
        assertThat(attempts.getLast()).isEqualTo(attempts.getFirst());
        notes.pass(Duration.ofMinutes(50));
        assertThat(attempts.getLast().dueAt()).isEqualTo(one.plus(Duration.ofHours(2)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void snoozeNeitherAddsToTheFailuresNorResetsThem(boolean isMessage) {
        script.addAll(List.of(SNOOZE, SnoozeTests::fail, SNOOZE, SnoozeTests::fail));
        enlist(isMessage ? Schedule.never() : Schedule.once());
        if (isMessage) {
            notes.send("Ada", new Note("a"));
        }

        notes.pass(Duration.ofHours(1));

        assertThat(attempts).extracting(Attempt::number).containsExactly(1, 1, 2, 2);
        assertThat(attempts).extracting(Attempt::dueAt).containsOnly(Instant.EPOCH);
        assertThat(isMessage ? notes.deadLetters().size() == 1 : ada().gaveUp()).isTrue();
    }

    @Test
    void runAndPutBringASnoozedTurnForward() {
        script.addAll(List.of(SNOOZE, SNOOZE.andThen(turn -> notes.run("Ada")), SNOOZE));
        enlist(Schedule.at(Instant.EPOCH));
        notes.pass(Duration.ZERO);

        notes.run("Ada");
        notes.pass(Duration.ZERO);
        assertThat(attempts).hasSize(3);
        notes.put("Ada", ada().state());
        notes.pass(Duration.ZERO);

        assertThat(ada().state()).startsWith("T");
        assertThat(attempts.subList(0, 4)).containsOnly(attempts.getFirst());
    }

    @Test
    void deadlineFollowsAPunctualMessageThatIsSnoozed() {
        script.add(SNOOZE);
        enlist(Schedule.at(Instant.EPOCH.plusSeconds(30)));
        notes.send("Ada", new Note("a"));

        notes.pass(MINUTE);

        assertThat(ada().state()).isEqualTo("aT");
    }

    @Test
    void messageOfACallThatStopsWaitingIsStillHandled() {
        script.add(SNOOZE);
        enlist(Schedule.never());

        assertThatThrownBy(() -> notes.call("Ada", new Note("a")))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("may still be handled");
        notes.pass(MINUTE);

        assertThat(ada().state()).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"state", "next", "finish", "afterTurn"})
    void attemptFailsIfItsSnoozeWouldLoseAChange(String change) {
        script.add(SNOOZE.andThen(turn -> {
            switch (change) {
                case "state" -> afterScript = "changed";
                case "next" -> turn.next(MINUTE);
                case "finish" -> turn.finish();
                default -> notes.afterTurn(turn).enlist("Bob", "");
            }
        }));
        enlist(Schedule.once());

        notes.pass(Duration.ZERO);

        assertThat(ada().lastFailure()).contains("After turn.snooze, return the state unchanged");
        assertThat(notes.find("Bob")).isEmpty();
    }

    @Test
    void snoozeWithoutADelayLetsTheTimePass() {
        script.add(turn -> turn.snooze(Duration.ofDays(-1)));
        enlist(Schedule.once());

        notes.pass(Duration.ZERO);

        assertThat(ada().nextTurn()).isEqualTo(Instant.ofEpochMilli(1));
    }
}
