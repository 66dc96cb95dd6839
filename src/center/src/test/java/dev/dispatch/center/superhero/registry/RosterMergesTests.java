package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.map.IMap;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.registry.RosterMerges;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.testing.Slow;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;

@Slow
class RosterMergesTests extends SharedClusterTest {
    /** How many merges fail at first, of rosters and of plans each. */
    private static final int FAILING = 1;

    /** The map of each merge. */
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @Test
    void mergeGoesOnAfterErrors() {
        gotham.registry().enlist(100);
        while (gotham.hazelcast().getMap(PlannedTerminations.MAP).localKeySet().isEmpty()) {
            assertThat(gotham.bean(PlannedTerminations.class).plan(WorkerSelection.matching("")))
                    .isPresent();
        }
        HazelcastInstance failing = ProxyFactory.getProxy(HazelcastInstance.class, (MethodInterceptor) call -> {
            Object result = call.getMethod().invoke(gotham.hazelcast(), call.getArguments());
            return result instanceof IMap<?, ?> map ? failing(map) : result;
        });
        RegistryConfiguration beans = new RegistryConfiguration();
        RosterMerges merges = beans.rosterMerges(
                failing,
                beans.rosters(failing, gotham.centers().instances(), gotham.bean(DispatchProperties.class)),
                gotham.bean(TaskFailures.class));
        double before = gotham.failures("merge");

        merges.stateChanged(new LifecycleEvent(LifecycleState.MERGING));
        assertThat(merges.inProgress()).isTrue();
        merges.stateChanged(new LifecycleEvent(LifecycleState.MERGED));

        await().until(() -> !merges.inProgress());
        merges.close();
        assertThat(gotham.failures("merge") - before).isEqualTo(2 * FAILING);
        assertThat(calls)
                .as("plans wait for all rosters")
                .isSorted()
                .contains(RegistryConfiguration.ROSTERS, PlannedTerminations.MAP);
    }

    private IMap<?, ?> failing(IMap<?, ?> map) {
        AtomicInteger submissions = new AtomicInteger();
        return ProxyFactory.getProxy(IMap.class, (MethodInterceptor) call -> {
            if (call.getMethod().getName().equals("submitToKey")) {
                calls.add(map.getName());
                if (submissions.incrementAndGet() <= FAILING) {
                    throw new StackOverflowError("planted by a test");
                }
            }
            return call.getMethod().invoke(map, call.getArguments());
        });
    }
}
