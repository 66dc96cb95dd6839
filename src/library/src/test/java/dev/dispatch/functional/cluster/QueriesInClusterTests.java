package dev.dispatch.functional.cluster;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static dev.dispatch.worker.WorkerQuery.all;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Queries over the shards of two instances. */
@Slow
class QueriesInClusterTests {

    /** Enough for samples on deep pages. */
    private static final int ORDERS = 8_000;

    private static final int SIZE = 50;

    enum Step {
        OPEN,
        DONE
    }

    record Order(int customer, Step step, Instant placedAt) {}

    static class Orders implements Worker<Order> {
        @Override
        public Order turn(Order order, Turn turn) {
            return order;
        }

        @Override
        public Schedule schedule(Order order) {
            return Schedule.never();
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Workers<Order> orders = workers(start(), "orders");

    private ConfigurableApplicationContext start() {
        return dispatch.application(EngineInternals.EngineOnly.class)
                .beans(context -> context.registerBean("orders", Orders.class))
                .run();
    }

    private List<Status<Order>> enlistOnTwoInstances() {
        start();
        dispatch.awaitMembers();
        Random random = new Random(147);
        Map<String, Order> states = new HashMap<>();
        for (int number = 0; number < ORDERS; number++) {
            Instant placedAt = Instant.ofEpochMilli(random.nextInt(4_000) * 250L);
            states.put("order " + number, new Order(random.nextInt(20), Step.values()[random.nextInt(2)], placedAt));
        }
        orders.enlist(states);
        return orders.stream().toList();
    }

    @Test
    void pagesEqualThoseOfAFullSort() {
        List<Status<Order>> everything = enlistOnTwoInstances();
        Comparator<Status<Order>> byTime = Comparator.<Status<Order>, Instant>comparing(
                        each -> each.state().placedAt())
                .thenComparing(Status::name);

        assertPages(all().orderBy("placedAt"), everything, byTime);
        assertPages(all().orderBy("placedAt").descending(), everything, byTime.reversed());
        assertPages(
                all().where("step", Step.OPEN).orderByInstance(),
                everything.stream()
                        .filter(each -> each.state().step() == Step.OPEN)
                        .toList(),
                Comparator.<Status<Order>, String>comparing(Status::instance).thenComparing(Status::name));
    }

    private void assertPages(WorkerQuery query, List<Status<Order>> matching, Comparator<Status<Order>> order) {
        assertThat(orders.count(query)).isEqualTo(matching.size());
        for (int page : new int[] {0, 7, 79, 159, 160}) {
            assertThat(orders.page(query, page, SIZE).content())
                    .as("page %d of %s", page, query)
                    .isEqualTo(matching.stream()
                            .sorted(order)
                            .skip((long) page * SIZE)
                            .limit(SIZE)
                            .toList());
        }
    }

    @Test
    void countsAndOwnersAgreeWithTheStatusOfEachWorker() {
        enlistOnTwoInstances();

        // Until the rebalance is over, workers move between the calls
        await().untilAsserted(() -> {
            List<Status<Order>> everything = orders.stream().toList();
            assertThat(orders.countByInstance())
                    .hasSize(2)
                    .isEqualTo(everything.stream().collect(groupingBy(Status::instance, counting())));
            assertThat(everything).allMatch(each -> each.instance().equals(orders.instanceOf(each.name())));
        });
    }

    @Test
    void backupsTerminateTheSameWorkers() {
        List<String> others = enlistOnTwoInstances().stream()
                .filter(each -> each.state().customer() != 7)
                .map(Status::name)
                .sorted()
                .toList();

        assertThat(orders.terminateAll(all().where("customer", 7))).isEqualTo(ORDERS - others.size());
        EngineInternals.crash(dispatch.instance(1));

        await().untilAsserted(() ->
                assertThat(orders.stream().map(Status::name).sorted()).isEqualTo(others));
    }

    @Test
    void terminateAllIsRefusedInATransaction() {
        var transactions = new DataSourceTransactionManager(dispatch.pool(dispatch.memoryDatabase()));

        assertThatIllegalStateException()
                .isThrownBy(() -> new TransactionTemplate(transactions).execute(status -> orders.terminateAll(all())))
                .withMessageContaining("onCommit().terminate");
    }
}
