package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitDelayTests {
    private long now;

    @ParameterizedTest
    @CsvSource({"1, 8, 0", "2, 8, 0", "3, 8, 4", "100, 5000, 10"})
    void onlySeveralCallsDelayTheNextCommitByHalfASaveUpToALimit(int calls, long saveMillis, long delayMillis) {
        CommitDelay delay = new CommitDelay(() -> now);
        now = TimeUnit.MILLISECONDS.toNanos(saveMillis);

        delay.afterSave(0, calls);

        assertThat(delay.remainingNanos()).isEqualTo(TimeUnit.MILLISECONDS.toNanos(delayMillis));
    }
}
