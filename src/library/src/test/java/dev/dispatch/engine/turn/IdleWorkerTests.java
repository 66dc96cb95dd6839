package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.worker.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;

/** The reasons that the console gives for a worker without a next turn. */
class IdleWorkerTests {
    private static final Instant PAST = Instant.parse("2020-01-01T09:00:00Z");

    private final LoopFixture loop = new LoopFixture();

    private String reason() {
        assertThat(loop.ada().nextTurnAt()).isEqualTo(Deadline.NEVER);
        WorkerEntry entry = loop.ada().entry();
        return loop.kind().scheduleOf(loop.ada()).explainNoTurn(entry.deadline(Deadline.NEVER), entry.lastDueAt());
    }

    private void run(Schedule before, Schedule afterTurn) {
        loop.schedule = state -> state.isEmpty() ? before : afterTurn;
        loop.enlist("Ada");
        loop.start();
        loop.pass(1_000);
    }

    @Test
    void unchangedTimeIsShownBesideThatOfTheLastTurn() {
        run(Schedule.at(PAST), Schedule.at(PAST));

        assertThat(reason()).contains("returns 2020-01-01T09:00:00Z", "due at 2020-01-01T09:00:00Z");
    }

    @Test
    void laterTimeOfADeployWaitsForAnUpdate() {
        run(Schedule.at(PAST), Schedule.at(PAST));
        loop.schedule = state -> Schedule.at(PAST.plusSeconds(1));

        assertThat(reason()).contains("deploy", "update");
    }

    @Test
    void endlessDelayIsNotBlamedOnTheSchedule() {
        loop.onTurn = turn -> turn.next(ChronoUnit.FOREVER.getDuration());
        run(Schedule.once(), Schedule.every(Duration.ofMinutes(1)));

        assertThat(reason()).contains("turn.next");
    }

    @Test
    void singleTurnEndsItsSchedule() {
        run(Schedule.once(), Schedule.once());

        assertThat(reason()).isEqualTo("Its schedule gives no next turn.");
    }
}
