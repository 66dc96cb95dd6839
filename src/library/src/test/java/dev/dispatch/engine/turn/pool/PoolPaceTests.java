package dev.dispatch.engine.turn.pool;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a lane tells its queries on other threads from those of the application. */
class PoolPaceTests {
    private static final long NOW = 1_000_000;

    private final PoolPace pace = new PoolPace();

    @BeforeEach
    void enterBesideEightConnections() {
        pace.observe(8, false, NOW);
        pace.onEntry(8, NOW);
    }

    @Test
    void timeInWhichOthersHaveUsedMoreCountsAsALaterQuery() {
        pace.observe(8, true, NOW + 500);
        pace.observe(9, true, NOW + 600);
        pace.onEnd(600, 2, 2, NOW + 600);
        pace.onEntry(8, NOW + 600);

        assertThat(pace.allowsAnother(8, NOW + 799)).isFalse();
        assertThat(pace.allowsAnother(8, NOW + 800)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"9, true", "10, false"})
    void onlyALastingDropLowersWhatOthersMayUse(int dropMillis, boolean allowsEight) {
        pace.onEnd(600, 2, 2, NOW);

        pace.observe(7, true, NOW + dropMillis);

        assertThat(pace.allowsAnother(8, NOW + 100)).isEqualTo(allowsEight);
    }
}
