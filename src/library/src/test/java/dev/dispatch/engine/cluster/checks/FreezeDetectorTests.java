package dev.dispatch.engine.cluster.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreezeDetectorTests {
    private long now = -42;
    private Set<String> members = Set.of("Gotham", "Metropolis");
    private final FreezeDetector detector = new FreezeDetector(Duration.ofSeconds(5));

    @BeforeEach
    void start() {
        detector.startAt(now, members);
    }

    /** The others count from the last heartbeat, which may be one second older than the freeze. */
    @ParameterizedTest
    @CsvSource({"5, 100, false", "5, 3500, false", "5, 4000, true", "20, 18500, false", "20, 18600, true"})
    void freezeThatOthersMayHaveNoticedSuspendsBeats(long failureDetection, long frozenMillis, boolean suspends) {
        FreezeDetector other = new FreezeDetector(Duration.ofSeconds(failureDetection));
        other.startAt(now, members);

        assertThat(other.suspendsTurns(now + Duration.ofMillis(frozenMillis).toNanos(), members))
                .isEqualTo(suspends);
    }

    @Test
    void loneCenterGoesOnAtOnce() {
        FreezeDetector lone = new FreezeDetector(Duration.ofSeconds(5));
        lone.startAt(0, Set.of("Gotham"));
        assertThat(lone.suspendsTurns(Duration.ofHours(1).toNanos(), Set.of("Gotham")))
                .isFalse();
    }

    @Test
    void freezeSuspendsBeatsUntilCenterHasRejoined() {
        assertThat(suspendedAfter(Duration.ofSeconds(14))).isTrue();
        assertThat(suspendedAfter(Duration.ofSeconds(3))).isTrue();

        detector.rejoined();

        assertThat(suspendedAfter(Duration.ofMillis(100))).isFalse();
    }

    @Test
    void otherCentersEndSuspensionUnlessMembersChange() {
        assertThat(suspendedAfter(Duration.ofSeconds(4))).isTrue();
        detector.confirmed(detector.suspension(), members);
        assertThat(suspendedAfter(Duration.ofMillis(100))).isFalse();

        assertThat(suspendedAfter(Duration.ofSeconds(6))).isTrue();
        members = Set.of("Gotham");
        detector.confirmed(detector.suspension(), members);
        assertThat(suspendedAfter(Duration.ofMillis(100))).isTrue();
        assertThat(suspendedAfter(Duration.ofSeconds(4))).isTrue();
        detector.confirmed(detector.suspension(), members);
        assertThat(suspendedAfter(Duration.ofMillis(100))).isTrue();
    }

    @Test
    void memberChangeBeforeLastBeatDoesNotCount() {
        members = Set.of("Gotham", "Capitol");
        assertThat(suspendedAfter(Duration.ofMillis(100))).isFalse();

        assertThat(suspendedAfter(Duration.ofSeconds(4))).isTrue();
        detector.confirmed(detector.suspension(), members);

        assertThat(suspendedAfter(Duration.ofMillis(100))).isFalse();
    }

    @Test
    void answerFromBeforeAnotherFreezeEndsNoSuspension() {
        assertThat(suspendedAfter(Duration.ofSeconds(4))).isTrue();
        long asked = detector.suspension();
        assertThat(suspendedAfter(Duration.ofSeconds(6))).isTrue();

        detector.confirmed(asked, members);

        assertThat(suspendedAfter(Duration.ofMillis(100))).isTrue();
    }

    @Test
    void suspensionEndsAfterTwelveSecondsWithoutRejoin() {
        assertThat(suspendedAfter(Duration.ofSeconds(14))).isTrue();
        for (int second = 1; second < 12; second++) {
            assertThat(suspendedAfter(Duration.ofSeconds(1))).isTrue();
        }
        assertThat(suspendedAfter(Duration.ofSeconds(1))).isFalse();
    }

    private boolean suspendedAfter(Duration pause) {
        now += pause.toNanos();
        return detector.suspendsTurns(now, members);
    }
}
