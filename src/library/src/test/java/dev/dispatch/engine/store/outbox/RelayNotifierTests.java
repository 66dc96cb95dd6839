package dev.dispatch.engine.store.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.cluster.Member;
import dev.dispatch.engine.cluster.KindRosters;
import dev.dispatch.engine.cluster.protocol.CommitterQuery.WakeRelay;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.grid.roster.RosterId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RelayNotifierTests {
    private final KindRosters rosters = mock();
    private final RelayNotifier notifier = new RelayNotifier(rosters);
    private final List<Integer> called = new CopyOnWriteArrayList<>();

    /** One member owns the even rosters, and another one the odd rosters. Neither answers. */
    @BeforeEach
    void twoSilentOwners() {
        List<Member> owners = List.of(mock(Member.class), mock(Member.class));
        when(rosters.owner(anyInt())).then(call -> Optional.of(owners.get(call.<Integer>getArgument(0) % 2)));
        when(rosters.submit(anyInt(), any(WakeRelay.class))).then(call -> {
            called.add(call.getArgument(0));
            return new CompletableFuture<>();
        });
    }

    @Test
    void silentOwnerDoesNotDelayTheCallToAnother() {
        notifier.wake(Set.of(worker(0)));
        notifier.wake(Set.of(worker(1)));

        assertThat(called).containsExactly(0, 1);
    }

    @Test
    void workersOfOneOwnerShareACall() {
        notifier.wake(Set.of(worker(0), worker(2), worker(4)));

        assertThat(called).hasSize(1);
    }

    @Test
    void commitDuringACallGetsAnotherCall() {
        notifier.wake(Set.of(worker(0)));
        notifier.wake(Set.of(worker(2)));

        await().untilAsserted(() -> assertThat(called).containsExactly(0, 2));
    }

    @Test
    void commitsShareCalls() {
        for (int commit = 0; commit < 100; commit++) {
            notifier.wake(Set.of(worker(0)));
        }

        assertThat(called).hasSizeLessThan(100);
    }

    private static WorkerId worker(int key) {
        return new WorkerId(new RosterId("sites", key), "Ada");
    }
}
