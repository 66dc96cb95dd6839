package dev.dispatch.functional.lifecycle;

import static dev.dispatch.fixtures.CounterApplication.countersOf;
import static dev.dispatch.fixtures.CounterApplication.transactionsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.partition.PartitionService;
import dev.dispatch.engine.cluster.member.internals.HazelcastInternals;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.CounterApplication.Add;
import dev.dispatch.fixtures.CounterApplication.Counters;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.ApplicationRunner;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** Calls in each phase of an application. */
@Slow
class SpringLifecycleTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @Test
    void runnerGetsItsReplyWhileOtherTurnsWait() {
        var instance = CounterApplication.in(dispatch)
                .beans(beans -> beans.registerBean(ApplicationRunner.class, () -> arguments -> {
                    Workers<Integer> counters = countersOf(beans);
                    counters.enlist("Called", 0);
                    counters.run("Called");
                    counters.send("Other", new Add(1));
                    counters.send("Called", new Add(1));
                    assertThat(counters.call("Called", new Add(2))).isEqualTo(3);
                    assertThat(counters.find("Other").map(Status::state)).contains(0);
                    assertThat(beans.getBean(Counters.class).scheduledTurns).hasValue(0);
                }))
                .run();
        await().until(() -> countersOf(instance).find("Other").orElseThrow().state() == 1);
        await().until(() -> instance.getBean(Counters.class).scheduledTurns.get() > 0);
    }

    @Test
    void callsWorkInThePhaseOfExecutorsAndTheOutboxWorksAfterIt() {
        List<Integer> replies = new CopyOnWriteArrayList<>();
        var instance = CounterApplication.in(dispatch)
                .beans(beans -> beans.registerBean(ThreadPoolTaskExecutor.class, () -> new ThreadPoolTaskExecutor() {
                    @Override
                    public void start() {
                        replies.add(countersOf(beans).call("Counter", new Add(1)));
                    }

                    @Override
                    public boolean isRunning() {
                        return replies.size() == 1;
                    }

                    @Override
                    public void stop(Runnable done) {
                        replies.add(countersOf(beans).call("Counter", new Add(10)));
                        done.run();
                    }
                }))
                .run();
        Workers<Integer> counters = countersOf(instance);
        instance.stop();
        assertThat(replies).containsExactly(1, 11);

        transactionsOf(instance)
                .executeWithoutResult(status -> counters.onCommit().send("Counter", new Add(100)));
        assertThatThrownBy(() -> counters.onCommit().send("Counter", new Add(1_000)))
                .hasMessageContaining("is stopping");
        assertThatThrownBy(instance::start).rootCause().hasMessageContaining("Checkpoint and restore is not supported");

        Workers<Integer> next = countersOf(CounterApplication.in(dispatch).run());
        await().until(() -> next.find("Counter").orElseThrow().state() == 111);
    }

    @Test
    void namesBelongToTheSamePartitionsAsInHazelcast() {
        PartitionService partitions =
                EngineInternals.member(CounterApplication.in(dispatch).run()).getPartitionService();
        for (String part : List.of("a", "Zoë ", "世", "🦸", "\ud83e")) {
            for (int count = 0; count <= 64; count++) {
                String name = part.repeat(count);
                assertThat(HazelcastInternals.partitionOf(name, 53))
                        .isEqualTo(partitions.getPartition(name).getPartitionId());
            }
        }
    }
}
