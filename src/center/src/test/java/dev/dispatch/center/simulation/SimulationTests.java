package dev.dispatch.center.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.simulation.Schedule.Step;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the same random schedules each time. New ones are for {@code bin/simulate}. */
class SimulationTests {
    private static final int QUICK_SCHEDULES = 10;
    private static final int SCHEDULES = 150;
    private static final int STORED_SCHEDULES = 12;
    private static final Duration FAULT_TIME = Duration.ofSeconds(60);
    private static final Set<KnownHole> EXCLUDED = EnumSet.allOf(KnownHole.class);

    @Test
    void invariantsHoldInAFewSchedules() {
        for (long seed = 1; seed <= QUICK_SCHEDULES; seed++) {
            assertHolds(Schedule.of(seed));
        }
    }

    @Test
    @Slow
    void invariantsHoldUnderRandomFaults() {
        for (long seed = QUICK_SCHEDULES + 1; seed <= SCHEDULES; seed++) {
            assertHolds(Schedule.of(seed));
        }
    }

    @Test
    @Slow
    void invariantsHoldWithStoreAndStopsOfAllCenters() {
        for (long seed = 1; seed <= STORED_SCHEDULES; seed++) {
            assertHolds(Schedule.stored(seed));
        }
    }

    /**
     * The owner crashes with changes that its backup lacks, and the new owner repeats one of the enlistments at an
     * earlier time.
     */
    @Test
    void storeHasNoNamesakeThatWasLostWithItsOwner() {
        assertHolds(Schedule.stored(8696157752987835573L));
    }

    private static void assertHolds(Schedule schedule) {
        assertThat(new Simulation(schedule, EXCLUDED, null, null).run())
                .as("seed %d", schedule.seed())
                .isNull();
    }

    @ParameterizedTest
    @EnumSource
    @Slow
    void plantedFaultIsFound(Fault fault) {
        // the seeds that find them, or later ones if the simulator has changed since
        long firstSeed = switch (fault) {
            case MERGE_REVIVES_FALLEN -> 61;
            case ACKNOWLEDGED_BEFORE_BACKUP -> 45;
            case CHANGES_LOST_BY_NEW_OWNER -> 25;
            case STORE_IGNORES_INCARNATIONS -> 146;
            case STORE_REVIVES_ENDED -> 430;
            case MARKED_BEFORE_SAVED -> 21;
            default -> 1;
        };

        Simulate.Result result = Simulate.run(firstSeed, fault.isOfStore(), FAULT_TIME, EXCLUDED, fault, 1);

        assertThat(result.violations()).hasSize(1);
    }

    @Test
    void runOfScheduleIsReproducible() {
        for (long seed = 31; seed < 35; seed++) {
            assertThat(trace(Schedule.of(seed)))
                    .isEqualTo(trace(Schedule.of(seed)))
                    .isNotEmpty();
        }
    }

    @Test
    void shrunkScheduleBreaksSameInvariantInFewerSteps() {
        Simulate.Result result = Simulate.run(1, false, FAULT_TIME, EXCLUDED, Fault.TURN_COUNTED_TWICE, 1);

        long seed = result.violations().keySet().iterator().next();
        List<Step> steps = Simulate.shrink(
                        Schedule.of(seed), Invariant.TURNS_COUNT_ONCE, EXCLUDED, Fault.TURN_COUNTED_TWICE)
                .steps();

        assertThat(steps).hasSizeLessThanOrEqualTo(2);
    }

    private static List<String> trace(Schedule schedule) {
        List<String> lines = new ArrayList<>();
        var unused = new Simulation(schedule, EXCLUDED, null, lines::add).run();
        return lines;
    }
}
