package dev.dispatch.center.store;

import static dev.dispatch.center.replay.TestRosters.RULES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.replay.HeroRoster;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.engine.store.StoreStatus;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StoreStatusTests {

    private final StoreStatus status = new StoreStatus(new SimpleMeterRegistry());

    private boolean isSafeAfter(Duration time) {
        return status.isSafe(System.nanoTime() + time.toNanos());
    }

    @Test
    void heroesAreAtRiskWhenTheStoreFailsForLong() {
        status.failed("down");
        status.failed("still down");
        assertThat(isSafeAfter(Duration.ofSeconds(20))).isTrue();
        assertThat(isSafeAfter(Duration.ofSeconds(31))).isFalse();

        status.succeeded();
        assertThat(isSafeAfter(Duration.ofHours(1))).isTrue();
    }

    @Test
    void heroesAreAtRiskWhenTheStoreIsFarBehind() {
        HeroRoster roster = HeroRoster.stored(Superhero.TYPE, 0);
        roster.enlist(new UUID(0, 0), List.of("Batman"), 0, RULES);
        status.report(Map.of(0, roster.unsaved(1)), 0, System.nanoTime());
        assertThat(isSafeAfter(Duration.ofSeconds(20))).isTrue();
        assertThat(isSafeAfter(Duration.ofSeconds(31))).isFalse();

        status.report(Map.of(0, HeroRoster.stored(Superhero.TYPE, 0).unsaved(1)), 0, System.nanoTime());
        assertThat(isSafeAfter(Duration.ofHours(1))).isTrue();
    }
}
