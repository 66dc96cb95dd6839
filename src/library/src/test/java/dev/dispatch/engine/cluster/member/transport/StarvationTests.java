package dev.dispatch.engine.cluster.member.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StarvationTests {
    private long cpuNanos;
    private int cpuReadings;
    private long now;
    private final Starvation starvation = new Starvation(this::readCpu, () -> now);

    @BeforeEach
    void beginMeasuring() {
        assertThat(millis()).isZero();
        run(1, 0, 0);
    }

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
        cpuNanos = -1;

        run(100, 100, 0);

        assertThat(starvation.nanos()).isZero();
    }

    @Test
    void stopsReadingTheProcessorTimeWhenNobodyAsks() {
        run(100, 30, 10);
        now += MILLISECONDS.toNanos(2_000);
        cpuReadings = 0;

        run(100, 30, 10);

        assertThat(cpuReadings).isZero();
        assertThat(millis()).isZero();
        run(100, 30, 10);
        assertThat(millis()).isBetween(19L, 20L);
    }

    private long readCpu() {
        cpuReadings++;
        return cpuNanos;
    }

    private void run(int times, long lagMillis, long cpuMillis) {
        for (int run = 0; run < times; run++) {
            cpuNanos += MILLISECONDS.toNanos(cpuMillis);
            starvation.record(MILLISECONDS.toNanos(lagMillis));
        }
    }

    private long millis() {
        return NANOSECONDS.toMillis(starvation.nanos());
    }
}
