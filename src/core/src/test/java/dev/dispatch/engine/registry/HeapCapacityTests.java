package dev.dispatch.engine.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapCapacityTests {
    @ParameterizedTest
    @CsvSource({
        // heap in MB, centers, backups, heroes
        "1024, 1, 1, 4575604",
        "1024, 2, 1, 4575604",
        "1024, 3, 1, 6863406",
        "1024, 3, 2, 4575604",
        "  96, 1, 1,  152520",
        "  32, 1, 1,       0",
    })
    void estimateGrowsWithHeapsAndShrinksWithBackups(long megabytes, long centers, int backups, long heroes) {
        assertThat(HeapCapacity.estimate(megabytes << 20, centers, backups)).isEqualTo(heroes);
    }
}
