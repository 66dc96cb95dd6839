package dev.dispatch.worker;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@link Workers#run} does to a worker whose attempts fail. */
class ManualRunTests {
    private static final Instant START = Instant.parse("2027-03-01T00:00:00Z");

    private final List<String> ids = new ArrayList<>();
    private int failingAttempts = Integer.MAX_VALUE;
    private int attemptsWithARun;

    private final TestWorkers<String> workers = new TestWorkers<>(
            new Worker<>() {
                @Override
                public String turn(String state, Turn turn) throws IOException {
                    ids.add(turn.id());
                    if (ids.size() <= attemptsWithARun) {
                        workers.run("Ada");
                    }
                    if (ids.size() <= failingAttempts) {
                        throw new IOException("Status 503");
                    }
                    return state;
                }

                @Override
                public Schedule schedule(String state) {
                    return state.equals("asleep") ? Schedule.never() : Schedule.once();
                }
            },
            String.class,
            START);

    @BeforeEach
    void enlist() {
        workers.enlist("Ada", "new");
    }

    private Duration untilRetry() {
        return Duration.between(workers.now(), workers.find("Ada").orElseThrow().nextTurn());
    }

    @Test
    void runDuringAnAttemptThatFailsAddsATurnAfterTheRetries() {
        attemptsWithARun = 1;
        failingAttempts = 3;
        workers.pass(ofHours(1));
        assertThat(ids).hasSize(5);
        assertThat(ids.subList(0, 4)).containsOnly(ids.get(0)).doesNotContain(ids.get(4));
    }

    @Test
    void addedTurnOutlastsAnUpdateThatDropsTheRetry() {
        attemptsWithARun = 1;
        failingAttempts = 2;
        workers.pass(Duration.ZERO);
        workers.put("Ada", "asleep");
        workers.pass(ofHours(1));
        assertThat(ids).hasSize(3);
    }

    @Test
    void runOfATurnThatIsDueAnywayOutlastsAnUpdate() {
        failingAttempts = 0;
        workers.run("Ada");
        workers.put("Ada", "asleep");
        workers.pass(ofHours(1));
        assertThat(ids).hasSize(1);
    }

    @Test
    void requestedRetryOutlastsAnUpdate() {
        workers.pass(Duration.ZERO);
        workers.run("Ada");
        workers.update("Ada", state -> "asleep");
        workers.pass(Duration.ZERO);
        assertThat(ids).hasSize(2);
    }

    @Test
    void runBetweenAttemptsOnlyBringsTheRetryForward() {
        failingAttempts = 1;
        workers.pass(Duration.ZERO);
        workers.run("Ada");
        workers.pass(Duration.ZERO);
        assertThat(ids).hasSize(2);
        workers.pass(ofHours(1));
        assertThat(ids).hasSize(2).containsOnly(ids.get(0));
    }

    @Test
    void runsBetweenAttemptsLeaveTheBackoffAsItIs() {
        workers.pass(ofSeconds(3));
        for (int run = 0; run < 15; run++) {
            workers.pass(ofMillis(400));
            workers.run("Ada");
            workers.run("Ada");
            workers.pass(Duration.ZERO);
        }
        assertThat(untilRetry()).isEqualTo(ofSeconds(4));
        workers.pass(ofSeconds(4));
        assertThat(untilRetry()).isEqualTo(ofSeconds(8));
    }

    @Test
    void runsDuringAttemptsLeaveTheBackoffAsItIs() {
        attemptsWithARun = 15;
        workers.pass(Duration.ZERO);
        assertThat(ids).hasSize(16);
        assertThat(untilRetry()).isEqualTo(ofSeconds(1));
    }
}
