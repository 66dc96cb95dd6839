package dev.dispatch.engine.turn.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.simulation.VirtualTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Instances that share a rate, in virtual time. */
class RateLimitTests {
    private final List<Long> begins = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private boolean isClusterAway;
    private long now = VirtualTime.START;
    private final ConcurrentMap<String, Long> lastSlots = new ConcurrentHashMap<>() {
        @Override
        public @Nullable Long get(Object kind) {
            if (isClusterAway) {
                throw new IllegalStateException("No answer");
            }
            return super.get(kind);
        }
    };

    /** Uses a rate limit the way that a loop does. */
    private final class Instance {
        final RateLimit<String> rate;
        int due = Integer.MAX_VALUE;

        Instance(double perSecond) {
            rate = new RateLimit<>(
                    "calls", perSecond, lastSlots, () -> Instant.ofEpochMilli(now), Runnable::run, failures::add);
        }

        void step() {
            rate.release().forEach(turn -> begins.add(now));
            int taken = Math.max(0, Math.min(due, rate.capacity()));
            due -= taken;
            rate.enqueue(Collections.nCopies(taken, "turn"));
            rate.reserve(due > 0, true);
        }
    }

    /** Returns how many turns begin meanwhile. */
    private int pass(int millis, Instance... instances) {
        int before = begins.size();
        for (long end = now + millis; now < end; now++) {
            Stream.of(instances).forEach(Instance::step);
        }
        return begins.size() - before;
    }

    private void assertNoSecondHasMoreThan(int most) {
        assertThat(IntStream.range(most, begins.size())
                        .mapToLong(i -> begins.get(i) - begins.get(i - most))
                        .min()
                        .orElseThrow())
                .isGreaterThanOrEqualTo(1_000);
    }

    @Test
    void rateHoldsWhileInstancesComeAndGo() {
        Instance first = new Instance(100);
        Instance second = new Instance(100);
        Instance third = new Instance(100);

        assertThat(pass(5_000, first)).isBetween(495, 500);
        assertThat(pass(5_000, first, second, third)).isBetween(495, 505);
        assertThat(pass(1_000, second, third)).isBetween(85, 100);
        assertThat(pass(5_000, second, third)).isBetween(495, 505);
        assertNoSecondHasMoreThan(101);
    }

    @Test
    void instanceWithLittleWorkGetsItsTurnsAndLeavesTheRestToOthers() {
        Instance busy = new Instance(100);
        Instance quiet = new Instance(100);
        quiet.due = 0;

        for (int i = 0; i < 20; i++) {
            quiet.due++;
            pass(500, busy, quiet);
            assertThat(quiet.due).isZero();
        }

        assertThat(begins).hasSizeBetween(995, 1_000);
    }

    @ParameterizedTest
    @CsvSource({"0.1, 60000, 6", "2.5, 10000, 25", "20000, 1000, 20000"})
    void anyRateIsReached(double rate, int millis, int turns) {
        assertThat(pass(millis, new Instance(rate), new Instance(rate))).isBetween(turns - turns / 100, turns);
    }

    @Test
    void neitherIdlingNorAFreezeNorALatePollEndsInABurst() {
        Instance instance = new Instance(100);
        instance.due = 50;
        assertThat(pass(10_000, instance)).isEqualTo(50);

        instance.due = Integer.MAX_VALUE;
        pass(2_000, instance);
        pass(5_000);
        instance.rate.enqueue(Collections.nCopies(200, "late"));

        assertThat(pass(3_000, instance)).isBetween(295, 300);
        assertNoSecondHasMoreThan(103);
    }

    @Test
    void lowRateDoesNotLoseItsSlotToASlowPoll() {
        Instance instance = new Instance(0.1);
        pass(1, instance);
        pass(400);
        assertThat(pass(10, instance)).isOne();
    }

    @Test
    void failedReservationIsReportedAndRetried() {
        Instance instance = new Instance(100);
        isClusterAway = true;
        assertThat(pass(1_000, instance)).isZero();
        assertThat(failures).hasSize(10).allMatch(IllegalStateException.class::isInstance);

        isClusterAway = false;
        assertThat(pass(1_000, instance)).isBetween(95, 100);
    }

    @Test
    void turnsGoOnWhenTheClockStepsBack() {
        Instance instance = new Instance(100);
        pass(1_000, instance);
        now -= 3_600_000;
        assertThat(pass(1_000, instance)).isBetween(95, 100);
    }
}
