package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The recipes of {@code docs/library/workers.md}. */
class RecipeTests {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private final List<String> log = new ArrayList<>();

    record Trial(String mail, Instant end, boolean reminded) {}

    @Test
    void trialIsRemindedAndDowngraded() {
        TestWorkers<Trial> trials = new TestWorkers<>(
                new Worker<>() {
                    @Override
                    public Trial turn(Trial trial, Turn turn) {
                        if (trial.reminded()) {
                            log.add("downgrade " + turn.name() + " at " + turn.dueAt());
                            turn.finish();
                            return trial;
                        }
                        log.add("mail " + trial.mail() + " at " + turn.dueAt());
                        return new Trial(trial.mail(), trial.end(), true);
                    }

                    @Override
                    public Schedule schedule(Trial trial) {
                        return Schedule.at(
                                trial.reminded() ? trial.end() : trial.end().minus(Duration.ofDays(3)));
                    }
                },
                Trial.class,
                START);
        trials.enlist("Ada", new Trial("ada@example.org", trials.now().plus(Duration.ofDays(30)), false));
        trials.pass(Duration.ofDays(30));
        assertThat(log)
                .containsExactly(
                        "mail ada@example.org at 2027-01-28T00:00:00Z", "downgrade Ada at 2027-01-31T00:00:00Z");
        assertThat(trials.stream()).isEmpty();
    }

    @Test
    void updateCanMoveATimeBeforeTheLastTurn() {
        Instant start = Instant.parse("2027-01-01T00:00:00Z");
        List<Instant> turns = new ArrayList<>();
        Worker<Instant> alarm = new Worker<>() {
            @Override
            public Instant turn(Instant time, Turn turn) {
                turns.add(turn.dueAt());
                return time;
            }

            @Override
            public Schedule schedule(Instant time) {
                return Schedule.at(time);
            }
        };
        TestWorkers<Instant> alarms = new TestWorkers<>(alarm, Instant.class, start);
        alarms.enlist("Ada", start.plusSeconds(10));
        alarms.pass(Duration.ofDays(1));
        alarms.update("Ada", time -> start);
        alarms.pass(Duration.ofDays(1));
        assertThat(turns).containsExactly(start.plusSeconds(10), start);
    }

    @Test
    void webhookIsRetriedForADay() {
        TestWorkers<String> calls = new TestWorkers<>(
                (call, turn) -> {
                    if (turn.failingFor().toDays() < 1) {
                        log.add(turn.id());
                        throw new IOException("Status 503");
                    }
                    turn.finish();
                    return call;
                },
                String.class,
                START);
        calls.enlist("Order 7", "https://shop.example/hook");
        calls.pass(Duration.ofHours(23));
        assertThat(calls.find("Order 7").orElseThrow().lastFailure()).isEqualTo("IOException: Status 503");
        calls.pass(Duration.ofHours(3));
        assertThat(calls.find("Order 7")).isEmpty();
        assertThat(log).hasSizeBetween(30, 40).containsOnly(log.get(0));
    }
}
