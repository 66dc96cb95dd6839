package dev.dispatch.engine.spring.lifecycle;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.Drain;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.heap.HeapUsage;
import dev.dispatch.engine.console.overview.Overview;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.worker.ShardBytes;
import dev.dispatch.engine.store.StoreStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutageDrainTests {
    private final StoreStatus store = mock();
    private final Overview overview = mock();
    private final Drain drain = mock();
    private long used;
    private long seconds;
    private final HeapBudget heap = new HeapBudget(
            () -> CompletableFuture.completedFuture(new HeapUsage(
                    Map.of(new ShardId("orders", 0), new ShardBytes(used, 0, 0)),
                    List.of(new HeapUsage.Heap("Other", 1 << 30, Set.of(), 0)),
                    1)),
            () -> 0);

    private OutageDrain loseStore(@Nullable String outageOfOther, int minimum) {
        Overview.ClusterInstance other = new Overview.ClusterInstance(
                new UUID(0, 1),
                "Other",
                Instance.State.ACTIVE,
                false,
                false,
                "",
                "",
                null,
                null,
                null,
                0.5,
                true,
                true,
                null,
                new Overview.StoreLag(true, 0, 0, 0, null, outageOfOther, false));
        when(overview.read()).thenReturn(new Overview.View(List.of(other), null, null, List.of(), List.of()));
        when(store.outage()).thenReturn("away");
        return new OutageDrain(store, overview, heap, drain, minimum, () -> TimeUnit.SECONDS.toNanos(seconds));
    }

    private void runFor(OutageDrain check, int length) {
        for (int second = 0; second < length; second++) {
            seconds++;
            check.run();
        }
    }

    @Test
    void instanceDrainsAfter30SecondsAndResumesWithTheStore() {
        OutageDrain check = loseStore(null, 1);

        runFor(check, 29);
        verifyNoInteractions(drain);
        runFor(check, 1);
        verify(drain).drainTemporarily();

        when(store.outage()).thenReturn(null);
        runFor(check, 1);
        verify(drain).endTemporaryDrain();
    }

    @ParameterizedTest
    @CsvSource({"away, 1, 0", ", 2, 0", ", 1, 1000000000"})
    void instanceStaysUnlessEnoughOthersHaveTheStoreAndRoom(@Nullable String outageOfOther, int minimum, long bytes) {
        used = bytes;

        runFor(loseStore(outageOfOther, minimum), 60);

        verifyNoInteractions(drain);
    }
}
