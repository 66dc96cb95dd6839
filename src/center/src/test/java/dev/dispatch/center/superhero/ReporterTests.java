package dev.dispatch.center.superhero;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReporterTests {
    @ParameterizedTest
    @CsvSource({"10000, 11000", "10400, 11000", "10999, 12000"})
    void nextReportIsAtAFullSecondAlsoIfTheTimerWasEarly(long now, long next) {
        assertThat(Reporter.nextSecond(Instant.ofEpochMilli(now))).isEqualTo(Instant.ofEpochMilli(next));
    }
}
