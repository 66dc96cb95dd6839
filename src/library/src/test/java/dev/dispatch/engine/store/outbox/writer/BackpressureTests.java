package dev.dispatch.engine.store.outbox.writer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackpressureTests {
    private long starvationMillis = 20;
    private boolean canSpareConnection = true;
    private long now;
    private final Backpressure backpressure =
            new Backpressure(() -> MILLISECONDS.toNanos(starvationMillis), () -> canSpareConnection, () -> now);

    @ParameterizedTest(name = "{0} ms of starvation: {1} ms")
    @CsvSource({"0, 0", "3, 0", "4, 8", "15, 96", "16, 100", "24, 100"})
    void manyCallersPauseTheLongerTheMoreThePartitionThreadStarves(long starvation, long pause) {
        starvationMillis = starvation;

        assertThat(pauses(32, 1_000).getLast()).isEqualTo(pause);
    }

    @Test
    void callerWhoseConnectionIsNeededNeverPauses() {
        canSpareConnection = false;

        assertThat(pauses(32, 1_000)).containsOnly(0L);
    }

    @Test
    void singleCallerNeverPauses() {
        assertThat(pauses(1, 10_000)).containsOnly(0L);
    }

    @Test
    void upTo200CommitsASecondNeverPause() {
        assertThat(pauses(32, 200)).containsOnly(0L);
    }

    @Test
    void starvationIsNotMeasuredWithoutAFlood() {
        LongSupplier starvation = mock();

        new Backpressure(starvation, () -> true, () -> now).afterCommit(1);

        verifyNoInteractions(starvation);
    }

    @Test
    void firstCommitAfterABreakDoesNotPause() {
        assertThat(pauses(32, 1_000).getLast()).isPositive();

        now += MILLISECONDS.toNanos(100);

        assertThat(backpressure.afterCommit(1)).isZero();
    }

    /** The pauses after 50 commits, in milliseconds. */
    private List<Long> pauses(int threads, int commitsPerSecond) {
        return IntStream.range(0, 50)
                .mapToObj(commit -> {
                    now += 1_000_000_000L / commitsPerSecond;
                    return NANOSECONDS.toMillis(backpressure.afterCommit(1 + commit % threads));
                })
                .toList();
    }
}
