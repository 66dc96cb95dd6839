package dev.dispatch.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.Slow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WorkerSimulationTests {

    @Test
    void invariantsHold() {
        assertHold(1, 5);
    }

    @Test
    @Slow
    void invariantsHoldInMoreSchedules() {
        assertHold(6, 25);
    }

    @Test
    @Nightly
    void invariantsHoldInManySchedules() {
        assertHold(26, 100);
    }

    /** A split merges while the retry of a message has the time of a clock that is hours ahead. */
    @Test
    @Slow
    void mailboxDrainsAfterSplitsAndWrongClocks() {
        assertHold(5229781175177132651L, 5229781175177132651L);
    }

    private static void assertHold(long firstSeed, long lastSeed) {
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            assertThat(new WorkerSimulation(seed, PlantedBug.NONE, null).run())
                    .as("bin/simulate --seed %d --trace", seed)
                    .isNull();
        }
    }

    @Test
    @Slow
    void seedDecidesEverything() {
        for (long seed = 1; seed <= 3; seed++) {
            assertThat(trace(seed)).isNotEmpty().isEqualTo(trace(seed));
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Slow
    void plantedBugIsFound(PlantedBug bug) {
        assertThat(SimulateWorkers.finds(bug, bug.seed))
                .as("seed %d finds the bug; bin/simulate --test-the-tester searches for a new seed", bug.seed)
                .isTrue();
    }

    private static List<String> trace(long seed) {
        List<String> lines = new ArrayList<>();
        assertThat(new WorkerSimulation(seed, PlantedBug.NONE, lines::add).run())
                .isNull();
        return lines;
    }
}
