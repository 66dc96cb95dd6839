package dev.dispatch.engine.turn.limits;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backlog of turns in a model of the heap, with a manual clock. */
class HeapThrottleTests {
    private static final long MB = 1 << 20;

    private long freeWithoutTurns = 260 * MB;
    private long bytesPerTurn;
    private int running;
    private long now = 1_000_000;
    private HeapThrottle throttle = new HeapThrottle(256, this::free);

    private long free() {
        return freeWithoutTurns - running * bytesPerTurn;
    }

    private void run(int backlog, long millis) {
        for (long end = now + millis; now < end; now += 20) {
            throttle.adjust(running, now);
            running = Math.min(backlog, throttle.limit());
            assertThat(free()).isPositive();
        }
    }

    @ParameterizedTest
    @CsvSource({"256, 10", "256, 260", "1000, 260", "10000, 8000"})
    void turnsThatOnlyWaitReachTheLimitWithinTwoSecondsHoweverFullTheHeapIs(int limit, long freeMegabytes) {
        throttle = new HeapThrottle(limit, this::free);
        freeWithoutTurns = freeMegabytes * MB;
        bytesPerTurn = 10_000;

        run(Integer.MAX_VALUE, 2_000);

        assertThat(running).isEqualTo(limit);
    }

    @ParameterizedTest
    @CsvSource({"1, 100", "2, 260", "20, 260", "40, 260", "20, 4000"})
    void largeTurnsTakeMostOfTheFreeHeapButNotAll(long megabytes, long freeMegabytes) {
        freeWithoutTurns = freeMegabytes * MB;
        bytesPerTurn = megabytes * MB;

        run(600, 60_000);

        assertThat(free()).isLessThan(freeWithoutTurns / 2);
    }

    @Test
    void limitFallsOnlyAfterACollectionHasLeftTheHeapNearlyFull() {
        run(600, 2_000);
        freeWithoutTurns = 20 * MB;
        run(600, 2_000);
        assertThat(running).isEqualTo(256);

        freeWithoutTurns += MB;
        run(600, 2_000);

        assertThat(running).isEqualTo(224);
    }

    @Test
    void limitOpensAgainIfItWasStatesThatFilledTheHeap() {
        run(600, 2_000);
        freeWithoutTurns = 20 * MB;
        for (int collection = 0; collection < 100; collection++) {
            freeWithoutTurns++;
            run(600, 100);
        }

        assertThat(running).isEqualTo(256);
    }

    @Test
    void burstInEachMinuteFindsTheLimitOpen() {
        run(600, 2_000);
        run(0, 60_000);

        run(600, 20);

        assertThat(running).isEqualTo(256);
    }

    @Test
    void largeTurnsFitAfterAnEarlierBurstOfSmallOnes() {
        run(600, 2_000);
        run(0, 121_000);
        bytesPerTurn = 2 * MB;

        run(600, 5_000);

        assertThat(running).isBetween(80, 110);
    }
}
