package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.turn.WorkerInvariants.Invariant;
import dev.dispatch.engine.turn.WorkerInvariants.Violation;
import dev.dispatch.engine.turn.WorkerSimulation.Bug;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerSimulationTests {
    private static final int SCHEDULES = 20;

    /** The search for a planted bug ends with the first schedule that finds it. */
    private static final int MAX_SEARCH = 200;

    @Test
    void invariantsHold() {
        for (long seed = 1; seed <= SCHEDULES; seed++) {
            assertThat(WorkerSimulation.violation(seed, null))
                    .as("bin/simulate --workers --seed %d --trace", seed)
                    .isNull();
        }
    }

    @Test
    void seedDecidesEverything() {
        for (long seed = 1; seed <= 3; seed++) {
            List<String> first = new ArrayList<>();
            List<String> second = new ArrayList<>();
            WorkerSimulation.violation(seed, first::add);
            WorkerSimulation.violation(seed, second::add);
            assertThat(second).isNotEmpty().isEqualTo(first);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "MARK_IS_LOST, ONE_ATTEMPT_AT_A_TIME",
        "COMMIT_WITHOUT_TOKEN, COMMIT_FOLLOWS_ITS_STATE",
        "DELETE_BEFORE_SAVE, COMMIT_TAKES_EFFECT",
        "RECEIPT_IS_LOST, COMMIT_TAKES_EFFECT_ONCE",
        "COUNT_AGAINST_LAST_VIEW, ONE_SIDE_ACTS",
        "SAVE_WITHOUT_EPOCH, ONE_SIDE_SAVES"
    })
    void plantedBugIsFound(Bug bug, Invariant broken) {
        assertThat(LongStream.rangeClosed(1, MAX_SEARCH)
                        .mapToObj(seed -> new WorkerSimulation(seed, bug, null).run())
                        .anyMatch(failure -> failure instanceof Violation violation && violation.invariant == broken))
                .isTrue();
    }
}
