package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.metrics.Meters;
import dev.dispatch.settings.DispatchProperties.Acknowledge;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoreStatusTests {

    private final StoreStatus status = new StoreStatus(Meters.NONE, Acknowledge.STORED, System::nanoTime);

    private boolean isSafeAfter(Duration time) {
        return status.isSafe(System.nanoTime() + time.toNanos());
    }

    @Test
    void workersAreAtRiskWhenTheStoreFailsForLong() {
        status.failed("down");
        status.failed("still down");
        assertThat(isSafeAfter(Duration.ofSeconds(20))).isTrue();
        assertThat(isSafeAfter(Duration.ofSeconds(31))).isFalse();

        status.succeeded();
        assertThat(isSafeAfter(Duration.ofHours(1))).isTrue();
    }

    @Test
    void workersAreAtRiskWhenTheStoreIsFarBehind() {

        status.update(Map.of(0, new StoreStatus.Backlog(0, 1, 1)), 0, System.nanoTime());
        assertThat(isSafeAfter(Duration.ofSeconds(20))).isTrue();
        assertThat(isSafeAfter(Duration.ofSeconds(31))).isFalse();

        status.update(Map.of(), 0, System.nanoTime());
        assertThat(isSafeAfter(Duration.ofHours(1))).isTrue();
    }
}
