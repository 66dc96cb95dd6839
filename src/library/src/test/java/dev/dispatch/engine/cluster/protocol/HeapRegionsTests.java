package dev.dispatch.engine.cluster.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapRegionsTests {
    /** All sizes are in KB. */
    @ParameterizedTest
    @CsvSource({
        "64, 1024, 64",
        "350, 1024, 512",
        "512, 1024, 1024",
        "600, 1024, 1024",
        "1024, 1024, 2048",
        "600, 8192, 600",
        "600, 0, 600"
    })
    void arrayTakesItsShareOfWholeRegions(int length, long region, long taken) {
        assertThat(length + Math.round((double) HeapRegions.padding(length << 10, region << 10) / 1024))
                .isEqualTo(taken);
    }
}
