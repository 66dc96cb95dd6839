package dev.dispatch.engine.store.outbox;

import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import com.hazelcast.cluster.Member;
import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.store.outbox.RelayNotifier.WakeUp;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RelayNotifierTests {

    private final Shards shards = mock();
    private final RelayNotifier notifier = new RelayNotifier(shards);
    private final Member even = mock();
    private final Member odd = mock();

    @BeforeEach
    void twoOwners() {
        when(shards.owner(anyInt())).then(call -> Optional.of(call.<Integer>getArgument(0) % 2 == 0 ? even : odd));
    }

    @Test
    void eachOwnerGetsOneCallWithItsWorkers() {
        notifier.wake(new LinkedHashSet<>(List.of(worker(0), worker(1), worker(2))));

        verify(shards).tell(even, new WakeUp(List.of(worker(0), worker(2))));
        verify(shards).tell(odd, new WakeUp(List.of(worker(1))));
    }

    @Test
    void callForAFanOutNamesNoWorker() {
        notifier.wake(IntStream.rangeClosed(0, RelayNotifier.MAX_NAMED)
                .mapToObj(number -> worker(2 * number))
                .collect(Collectors.toSet()));

        verify(shards).tell(even, new WakeUp(List.of()));
    }

    private static WorkerId worker(int key) {
        return new WorkerId(new ShardId("sites", key), "Ada");
    }
}
