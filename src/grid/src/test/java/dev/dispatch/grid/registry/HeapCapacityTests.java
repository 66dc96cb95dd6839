package dev.dispatch.grid.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapCapacityTests {
    @ParameterizedTest
    @CsvSource({
        // heap in MB, instances, backups, usable MB
        "1024, 1, 1, 720",
        "1024, 2, 1, 720",
        "1024, 3, 1, 1080",
        "1024, 3, 2, 720",
        "  96, 1, 1,  24",
        "  32, 1, 1,       0",
    })
    void estimateGrowsWithHeapsAndShrinksWithBackups(long megabytes, long instances, int backups, long usable) {
        assertThat(HeapCapacity.bytes(megabytes << 20, instances, backups) >> 20)
                .isEqualTo(usable);
    }
}
