package dev.dispatch.worker;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Instant.EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an update does to a worker that waits. {@code WaitTableTests} has all combinations. */
class WaitAfterUpdateTests {

    /** {@code schedule} is "once", "fromNow" or a number of minutes between turns. */
    record Hook(String note, String schedule) {}

    private final List<Instant> posts = new ArrayList<>();
    private String answer = "500";

    private final TestWorkers<Hook> hooks = new TestWorkers<>(
            new Worker<Hook>() {
                @Override
                public Hook turn(Hook hook, Turn turn) throws IOException {
                    posts.add(hooks().now());
                    switch (answer) {
                        case "snooze" -> turn.snooze(ofHours(1));
                        case "retryAfter" -> turn.retryAfter(ofHours(1));
                        default -> {}
                    }
                    if (answer.equals("snooze") || answer.equals("200")) {
                        return hook;
                    }
                    throw new IOException("HTTP " + answer);
                }

                @Override
                public Schedule schedule(Hook hook) {
                    return switch (hook.schedule()) {
                        case "once" -> Schedule.once();
                        case "fromNow" -> Schedule.at(hooks().now());
                        default -> Schedule.every(ofMinutes(Long.parseLong(hook.schedule())));
                    };
                }
            },
            Hook.class,
            EPOCH);

    private TestWorkers<Hook> hooks() {
        return hooks;
    }

    private Status<Hook> status() {
        return hooks.find("Shop").orElseThrow();
    }

    private void failOnce(String how, String schedule) {
        answer = how;
        hooks.enlist("Shop", new Hook("", schedule));
        hooks.step();
        hooks.jump(ofMinutes(1));
    }

    @Test
    void workerHasGivenUpUntilItIsResumed() {
        hooks.maxAttempts(1);
        failOnce("500", "once");

        hooks.update("Shop", hook -> new Hook("corrected", "once"));
        hooks.put("Shop", new Hook("replaced", "once"));

        assertThat(status().gaveUp()).isTrue();
        assertThat(status().lastFailure()).contains("HTTP 500");
        assertThat(hooks.count(WorkerQuery.all().status(WorkerQuery.Condition.GAVE_UP)))
                .isOne();

        answer = "200";
        hooks.resume("Shop");
        hooks.pass(ZERO);
        assertThat(posts).hasSize(2);
        assertThat(status()).returns(false, Status::gaveUp).returns(null, Status::lastFailure);
    }

    @Test
    void workerThatHasGivenUpKeepsItsNewDeadlineThroughAnotherUpdate() {
        answer = "200";
        hooks.maxAttempts(1).enlist("Shop", new Hook("", "1"));
        hooks.step();
        answer = "500";
        hooks.pass(ofMinutes(1));

        hooks.update("Shop", hook -> new Hook("", "60"));
        hooks.update("Shop", hook -> new Hook("corrected", "60"));

        assertThat(status()).returns(true, Status::gaveUp).returns(EPOCH.plus(ofHours(1)), Status::nextTurn);
    }

    @ParameterizedTest
    @CsvSource({
        "snooze, once",
        "snooze, 5",
        "snooze, fromNow",
        "retryAfter, once",
        "retryAfter, 5",
        "retryAfter, fromNow"
    })
    void delayThatTheTurnHasAskedForStays(String how, String schedule) {
        failOnce(how, schedule);

        hooks.update("Shop", hook -> new Hook("a note", schedule));
        hooks.pause("Shop");
        hooks.update("Shop", hook -> new Hook("another note", schedule));
        hooks.resume("Shop");
        hooks.pass(ofMinutes(59));

        assertThat(posts).containsExactly(EPOCH, EPOCH.plus(ofHours(1)));
    }

    @ParameterizedTest
    @CsvSource({
        "snooze, schedule",
        "snooze, put",
        "snooze, run",
        "retryAfter, schedule",
        "retryAfter, put",
        "retryAfter, run"
    })
    void newScheduleAPutAndARunEndTheDelay(String how, String change) {
        failOnce(how, "5");

        switch (change) {
            case "schedule" -> hooks.update("Shop", hook -> new Hook("", "once"));
            case "put" -> hooks.put("Shop", new Hook("", "5"));
            default -> hooks.run("Shop");
        }
        hooks.pass(ZERO);

        assertThat(posts).hasSize(2);
    }

    @Test
    void backoffEnds() {
        answer = "500";
        hooks.enlist("Shop", new Hook("", "once"));
        hooks.pass(ZERO);

        hooks.update("Shop", hook -> new Hook("corrected", "once"));
        hooks.pass(ZERO);

        assertThat(posts).containsExactly(EPOCH, EPOCH);
    }
}
