package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.roster.Roster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PaceTests {
    private static final long NOW = VirtualTime.START;

    private final Pace pace = new Pace();

    private void roundAfter(int turns, long pause) {
        for (int turn = 0; turn < turns; turn++) {
            pace.ended(NOW + pause, NOW);
        }
        assertThat(pace.serve(NOW, NOW)).isEqualTo(NOW);
    }

    @ParameterizedTest
    @CsvSource({"0, 60000, 0", "80, 60000, 80", "5000, 60000, 125", "5000, 160, 10", "5000, 0, 0", "5000, -700, 0"})
    void spacingGrowsWithLoadAndPause(int turns, long pause, long spacing) {
        roundAfter(turns, pause);

        assertThat(pace.nextRoundAt()).isEqualTo(NOW + spacing);
    }

    @Test
    void deadlineAfterARoundWaitsForTheNextOne() {
        roundAfter(5_000, 60_000);

        assertThat(pace.serve(NOW + 1, NOW + 124)).isEqualTo(NOW);
        assertThat(pace.serve(NOW + 1, NOW + 125)).isEqualTo(NOW + 125);
    }

    @Test
    void noRoundBeginsWithoutAReason() {
        roundAfter(5_000, 60_000);

        assertThat(pace.serve(Roster.NEVER, NOW + 490)).isEqualTo(NOW);
        assertThat(pace.serve(NOW + 500, NOW + 500)).isEqualTo(NOW + 500);
    }

    @Test
    void nothingIsServedEarlyAfterTheClockSteppedBack() {
        roundAfter(5_000, 60_000);

        assertThat(pace.serve(Roster.NEVER, NOW - 300)).isEqualTo(NOW - 300);
    }

    @Test
    void kindThatBecomesQuietNoLongerWaits() {
        roundAfter(5_000, 60_000);

        pace.serve(NOW + 2_000, NOW + 2_000);

        assertThat(pace.nextRoundAt()).isEqualTo(NOW + 2_000);
    }
}
