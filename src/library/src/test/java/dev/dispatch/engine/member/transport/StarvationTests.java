package dev.dispatch.engine.member.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StarvationTests {
    private final Starvation starvation = new Starvation();
    private long cpuNanos;

    @Test
    void countsOnlyTheLagInWhichTheThreadHasNotRun() {
        run(100, 30, 10);
        assertThat(millis()).isBetween(19L, 20L);

        run(100, 300, 300);
        assertThat(millis()).isZero();
    }

    @Test
    void singleLongPauseHardlyCounts() {
        run(1, 5_000, 1);

        assertThat(millis()).isEqualTo(3);
    }

    @Test
    void isZeroIfTheJvmDoesNotMeasureProcessorTime() {
        starvation.record(MILLISECONDS.toNanos(100), -1);

        assertThat(starvation.nanos()).isZero();
    }

    private void run(int times, long lagMillis, long cpuMillis) {
        for (int run = 0; run < times; run++) {
            cpuNanos += MILLISECONDS.toNanos(cpuMillis);
            starvation.record(MILLISECONDS.toNanos(lagMillis), cpuNanos);
        }
    }

    private long millis() {
        return NANOSECONDS.toMillis(starvation.nanos());
    }
}
