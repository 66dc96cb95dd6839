package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.simulation.VirtualTime;
import dev.dispatch.worker.Schedule;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job was due at second 10 of a minute, and its turns begin at second 30. */
class MissedRunTests {
    private static final long MINUTE = VirtualTime.START / 60_000 * 60_000;

    private final LoopFixture loop = new LoopFixture();
    private final List<Long> runs = new ArrayList<>();

    @BeforeEach
    void missRun() {
        loop.onTurn = turn -> runs.add((turn.dueAt().toEpochMilli() - MINUTE) / 1_000);
        loop.now = MINUTE;
        deploy("10", 0);
        loop.enlist("Ada");
        loop.now += 30_000;
    }

    private void deploy(String cronSeconds, long startSecond) {
        loop.schedule = state -> Schedule.cron(cronSeconds + " * * * * *", ZoneOffset.UTC);
        loop.variant = kind -> kind.asRecurring(Map.of("Ada", kind.settings()), MINUTE + startSecond * 1_000);
    }

    private List<Long> runsUntilSecond35() {
        loop.start();
        loop.pass(5_000);
        return runs;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"33 | [33]", "20 | []", "10 | [10]", "10,33 | [10, 33]"})
    void missedRunStaysOnlyIfThePresentCronHasItsTime(String cronSeconds, String expected) {
        deploy(cronSeconds, 30);
        assertThat(runsUntilSecond35()).hasToString(expected);
    }

    @Test
    void oldInstanceTakesTheRunThatANewerVersionHasPlanned() {
        deploy("50", 0);
        assertThat(runsUntilSecond35()).containsExactly(10L);
    }

    @Test
    void ordinaryWorkerKeepsItsDueTurn() {
        deploy("50", 30);
        loop.variant = kind -> kind;
        assertThat(runsUntilSecond35()).containsExactly(10L);
    }
}
