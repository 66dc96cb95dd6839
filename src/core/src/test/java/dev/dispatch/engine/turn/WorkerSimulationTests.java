package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WorkerSimulationTests {

    private static final int SCHEDULES = 100;

    @Test
    void invariantsHold() {
        for (long seed = 1; seed <= SCHEDULES; seed++) {
            assertThat(new WorkerSimulation(seed, PlantedBug.NONE, null).run())
                    .as("bin/simulate --workers --seed %d --trace", seed)
                    .isNull();
        }
    }

    @Test
    void seedDecidesEverything() {
        for (long seed = 1; seed <= 3; seed++) {
            assertThat(trace(seed)).isNotEmpty().isEqualTo(trace(seed));
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void plantedBugIsFound(PlantedBug bug) {
        assertThat(SimulateWorkers.find(bug)).isPresent();
    }

    private static List<String> trace(long seed) {
        List<String> lines = new ArrayList<>();
        assertThat(new WorkerSimulation(seed, PlantedBug.NONE, lines::add).run())
                .isNull();
        return lines;
    }
}
