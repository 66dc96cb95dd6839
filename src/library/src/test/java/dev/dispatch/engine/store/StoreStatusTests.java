package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.background.Meters;
import dev.dispatch.engine.shard.SaveLog.Summary;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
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
        Summary behind = new Summary(1, ShardVersion.NONE, 1, 1, true, 1, 0, 0, 0);
        status.report(Map.of(new ShardId("orders", 0), behind), System.nanoTime());
        assertThat(isSafeAfter(Duration.ofSeconds(20))).isTrue();
        assertThat(isSafeAfter(Duration.ofSeconds(31))).isFalse();

        status.report(Map.of(), System.nanoTime());
        assertThat(isSafeAfter(Duration.ofHours(1))).isTrue();
    }
}
