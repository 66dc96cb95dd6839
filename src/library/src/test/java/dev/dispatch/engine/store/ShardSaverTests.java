package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardSaverTests {

    @ParameterizedTest
    @CsvSource({"1, 8, 0", "2, 8, 0", "3, 8, 4", "100, 5000, 10"})
    void onlySeveralCallsDelayTheNextCommitByHalfASaveUpToALimit(int calls, long saveMillis, long delayMillis) {
        long delay = ShardSaver.commitDelayNanos(TimeUnit.MILLISECONDS.toNanos(saveMillis), calls);

        assertThat(delay).isEqualTo(TimeUnit.MILLISECONDS.toNanos(delayMillis));
    }
}
