package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.background.Meters;
import dev.dispatch.engine.shard.SaveLog;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.settings.DispatchProperties.Acknowledge;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TurnSaveRateTests {
    @ParameterizedTest
    @CsvSource({
        "1, 100, 60, false",
        "1000, 100, 60, false",
        "5000, 100, 12, true",
        "100, 60000, 10, true",
        "7500, 100, 8, true",
        "23000, 100, 0, true",
        "200000, 100, 0, true"
    })
    void busyWorkersAreSavedAsOftenAsTheRateAllows(
            int workers, long stateBytes, int savesInAMinute, boolean isThinned) {
        AtomicLong nanos = new AtomicLong();
        StoreStatus status = new StoreStatus(Meters.NONE, Acknowledge.PREFER_STORED, () -> 0);
        TurnSaveRate rate = new TurnSaveRate(status, nanos::get);
        SaveLog.Summary summary =
                new SaveLog.Summary(1, ShardVersion.NONE, 0, 0, false, 0, 0, workers, workers * stateBytes);

        int saves = 0;
        for (int second = 0; second < 60; second++) {
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
            saves += rate.chooseDue(Map.of(new ShardId("orders", 0), summary)).size();
        }

        assertThat(saves).isEqualTo(savesInAMinute);
        assertThat(status.thinsOutTurns()).isEqualTo(isThinned);
    }
}
