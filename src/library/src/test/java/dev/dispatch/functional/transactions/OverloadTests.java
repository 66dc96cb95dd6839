package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.CounterApplication.transactionsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import dev.dispatch.engine.cluster.member.PeerMessage;
import dev.dispatch.engine.cluster.member.internals.HazelcastInternals;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.store.CommitLoop;
import dev.dispatch.engine.store.outbox.RelayNotifier.WakeUp;
import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Two instances in which the partition thread that sends wake-up calls stays 60 ms behind. */
@Slow
class OverloadTests {
    private static final long LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(60);
    private static final int ROUND = 50;

    record Step(String text) implements WorkerMessage<String> {}

    static class Orders implements Receiver<String, Step> {
        @Override
        public String receive(String steps, Step step, Turn turn) {
            return steps + " " + step.text();
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ConfigurableApplicationContext first = start();
    private final ConfigurableApplicationContext second = start();
    private final Queue<WorkerId> batched = new ConcurrentLinkedQueue<>();
    private volatile boolean isOverloaded = true;
    private int placed;

    @AfterEach
    void catchUp() {
        isOverloaded = false;
    }

    @Test
    void eachRowIsAppliedOnceAndInOrder() {
        placeOrdersUntilCallsAreMerged();

        for (int order = placed - 1; order >= placed - ROUND; order--) {
            String name = "Order " + order;
            commit(second, orders -> orders.send(name, new Step("paid")));
            commit(first, orders -> orders.send(name, new Step("shipped")));
        }

        awaitStates(IntStream.range(0, placed)
                .mapToObj(order -> order < placed - ROUND ? "placed" : "placed paid shipped")
                .toList());
        assertThat(batched)
                .as("only the enlist of an order may wait for a batch")
                .doesNotHaveDuplicates();
    }

    private void placeOrdersUntilCallsAreMerged() {
        dispatch.awaitMembers().forEach(member -> {
            keepBehind(member);
            watchWakeUps(member);
        });
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            placeOrders();
            return !batched.isEmpty();
        });
    }

    private void placeOrders() {
        for (int end = placed + ROUND; placed < end; placed++) {
            String name = "Order " + placed;
            commit(first, orders -> orders.enlist(name, "placed"));
        }
    }

    private void awaitStates(List<String> expected) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(ordersOf(second).stream().map(order -> order.state()))
                        .containsExactlyInAnyOrderElementsOf(expected));
    }

    /** Each task of the thread that sends the wake-up calls waits behind one that only takes time. */
    private void keepBehind(HazelcastInstance member) {
        HazelcastInternals.node(member).getNodeEngine().getOperationService().execute(new PartitionSpecificRunnable() {
            @Override
            public int getPartitionId() {
                return 0;
            }

            @Override
            public void run() {
                if (isOverloaded) {
                    LockSupport.parkNanos(LAG_NANOS);
                    keepBehind(member);
                }
            }
        });
    }

    /** Each commit has one row, so a call with several names is a batch. */
    private void watchWakeUps(HazelcastInstance member) {
        CommitLoop loop =
                (CommitLoop) Objects.requireNonNull(member.getUserContext().get(Committer.KEY));
        PeerMessage.receive(member, WakeUp.class, call -> {
            if (call.workers().size() > 1) {
                batched.addAll(call.workers());
            }
            loop.requestRelay(call.workers());
        });
    }

    private ConfigurableApplicationContext start() {
        return CounterApplication.in(dispatch)
                .beans(beans -> beans.registerBean("orders", Orders.class, Orders::new))
                .run();
    }

    private static void commit(ApplicationContext instance, Consumer<OnCommit<String>> change) {
        transactionsOf(instance)
                .executeWithoutResult(status -> change.accept(ordersOf(instance).onCommit()));
    }

    private static Workers<String> ordersOf(ApplicationContext instance) {
        return DispatchExtension.workers(instance, "orders");
    }
}
