package dev.dispatch.functional.cluster;

import static dev.dispatch.fixtures.CounterApplication.countersOf;
import static dev.dispatch.fixtures.CounterApplication.transactionsOf;
import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.console.overview.Overview;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.CounterApplication.Add;
import dev.dispatch.fixtures.CounterApplication.Counters;
import dev.dispatch.fixtures.CounterApplication.Jobs;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Web and worker processes of one application. */
@Slow
class CallerOnlyTests {
    private static final String WEB = "--dispatch.caller-only=true";
    private static final String WORKER = "--spring.profiles.active=jobs";
    private static final String CAUSE = "No instance runs workers";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @ValueSource(strings = {"application", "none"})
    void workerProcessesRunAllJobsThroughDeploysOfBothGroups(String type) {
        String store = "--dispatch.store.type=" + type;
        var oldWeb = CounterApplication.in(dispatch).run(WEB, store);
        var oldWorker = CounterApplication.in(dispatch).run(WORKER, store);
        await().until(() -> oldWorker.getBean(Jobs.class).ran.size() == 4);
        assertThat(countersOf(oldWeb).call("Counter", new Add(1))).isEqualTo(1);

        var web = CounterApplication.in(dispatch).run(WEB, store);
        oldWeb.close();
        var worker = CounterApplication.in(dispatch).run(WORKER, store);
        oldWorker.close();
        await().until(() -> worker.getBean(Jobs.class).ran.size() == 4);
        assertThat(countersOf(web).call("Counter", new Add(1))).isEqualTo(2);
        assertThat(web.getBean(Counters.class).scheduledTurns).hasValue(0);

        WorkerInstances atWeb = web.getBean(WorkerInstances.class);
        WorkerInstances atWorker = worker.getBean(WorkerInstances.class);
        assertThat(countersOf(web).find("Counter").map(Status::instance)).contains(atWorker.ownName());
        await().untilAsserted(() -> assertThat(atWorker.names())
                .containsExactlyInAnyOrder(atWeb.ownName(), atWorker.ownName())
                .isSorted()
                .isEqualTo(atWeb.names()));

        Instances instances = EngineInternals.instances(worker);
        UUID id = EngineInternals.instances(web).self().id();
        assertThat(EngineInternals.overview(worker).read().instances())
                .filteredOn(Overview.ClusterInstance::callerOnly)
                .extracting(Overview.ClusterInstance::id)
                .containsExactly(id);
        assertThatThrownBy(
                        () -> instances.control().setDrained(instances.find(id).orElseThrow(), false))
                .hasMessageContaining("dispatch.caller-only=true");
    }

    @Test
    void rowsWaitAndOtherCallsAreRefusedWhileNoWorkerProcessRuns() {
        var web = CounterApplication.in(dispatch).run(WEB);
        Workers<Integer> counters = countersOf(web);
        List<Optional<Integer>> watched = new CopyOnWriteArrayList<>();
        counters.watch("Counter", found -> watched.add(found.map(Status::state)));
        for (int round : List.of(1, 2)) {
            await().untilAsserted(() ->
                    assertThatThrownBy(() -> counters.find("Counter")).hasMessageContaining(CAUSE));
            assertThatThrownBy(() -> counters.stream().toList()).hasMessageContaining(CAUSE);
            assertThatThrownBy(() -> counters.send("Counter", new Add(10)))
                    .isInstanceOf(WorkersUnavailableException.class)
                    .hasMessageContaining(CAUSE);
            transactionsOf(web)
                    .executeWithoutResult(status -> counters.onCommit().send("Counter", new Add(1)));

            var worker = CounterApplication.in(dispatch).run(WORKER);
            await().until(() -> counters.find("Counter").map(Status::state).equals(Optional.of(round)));
            await().until(() -> watched.contains(Optional.of(round)));
            worker.close();
        }
        assertThat(watched).containsSequence(List.of(Optional.of(1), Optional.of(2)));
    }

    record Order(Instant deadline, String status) {}

    record Payment() implements WorkerMessage<Order> {}

    static class Orders implements Receiver<Order, Payment> {
        @Override
        public Order receive(Order order, Payment payment, Turn turn) {
            return order.status().equals("open") ? new Order(order.deadline(), "paid") : order;
        }

        @Override
        public Order turn(Order order, Turn turn) {
            return new Order(order.deadline(), "expired");
        }

        @Override
        public Schedule schedule(Order order) {
            return order.status().equals("open") ? Schedule.at(order.deadline()) : Schedule.never();
        }
    }

    @Test
    void paymentsThatWereCommittedInTimeWinAgainstDeadlinesThatPassWhileNoWorkerProcessRuns() {
        Consumer<GenericApplicationContext> beans = context -> context.registerBean("orders", Orders.class);
        var web = CounterApplication.in(dispatch).beans(beans).run(WEB);
        var worker = CounterApplication.in(dispatch).beans(beans).run();
        Workers<Order> orders = workers(web, "orders");
        Order open = new Order(Instant.now().plus(Duration.ofDays(1)), "open");
        List<String> names =
                IntStream.range(0, 100).mapToObj(number -> "Order " + number).toList();
        orders.enlist(names.stream().collect(Collectors.toMap(name -> name, name -> open)));
        orders.enlist("Unpaid", open);
        worker.close();
        transactionsOf(web)
                .executeWithoutResult(
                        status -> names.forEach(name -> orders.onCommit().send(name, new Payment())));
        // Lets the deadlines pass without a wait
        long deadline = System.currentTimeMillis() + 1;
        new JdbcTemplate(web.getBean(DataSource.class))
                .update("UPDATE dispatch_workers SET next_turn_at = ?, planned_at = ?", deadline, deadline);

        Workers<Order> restarted =
                workers(CounterApplication.in(dispatch).beans(beans).run(), "orders");

        await().until(() ->
                restarted.stream().noneMatch(order -> order.state().status().equals("open")));
        assertThat(restarted.stream().filter(order -> order.state().status().equals("expired")))
                .map(Status::name)
                .containsExactly("Unpaid");
    }

    @Test
    void lastWorkerProcessSavesEachCallThatItHasAcknowledgedFromMemory() {
        Workers<Integer> counters =
                countersOf(CounterApplication.in(dispatch).run(WEB, "--dispatch.store.acknowledge=memory"));
        var worker = CounterApplication.in(dispatch).run();
        Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> calls = CompletableFuture.runAsync(
                () -> {
                    for (int number = 0; number < 100_000; number++) {
                        counters.enlist("Counter " + number, 0);
                        acknowledged.add("Counter " + number);
                    }
                },
                Thread.ofPlatform().daemon()::start);
        await().until(() -> acknowledged.size() > 100);
        worker.close();
        assertThatThrownBy(calls::join).hasCauseInstanceOf(WorkersUnavailableException.class);

        assertThat(countersOf(CounterApplication.in(dispatch).run()).stream().map(Status::name))
                .containsAll(acknowledged);
    }
}
