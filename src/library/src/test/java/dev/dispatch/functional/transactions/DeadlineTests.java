package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.CounterApplication.transactionsOf;
import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationContext;

/** Orders that expire at a deadline, unless all their installments were committed by then. */
@Slow
class DeadlineTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    record Order(Instant deadline, int installments, boolean isExpired) {
        boolean isOpen() {
            return installments > 0 && !isExpired;
        }
    }

    record Payment() implements WorkerMessage<Order> {}

    static class Orders implements Receiver<Order, Payment> {
        @Override
        public Order receive(Order order, Payment payment, Turn turn) {
            return order.isOpen() ? new Order(order.deadline(), order.installments() - 1, false) : order;
        }

        @Override
        public Order turn(Order order, Turn turn) {
            return new Order(order.deadline(), order.installments(), true);
        }

        @Override
        public Schedule schedule(Order order) {
            return order.isOpen() ? Schedule.at(order.deadline()) : Schedule.never();
        }
    }

    private ApplicationContext start() {
        return CounterApplication.in(dispatch)
                .beans(context -> context.registerBean("orders", Orders.class))
                .run("--dispatch.workers.orders.max-messages=10");
    }

    /** A slow machine commits after the deadline, and then proves nothing. So the test goes on with more time. */
    @ParameterizedTest
    @CsvSource({"1, 10000, 1", "2, 3000, 1", "1, 3, 100"})
    void ordersThatOneTransactionPaysJustInTimeDoNotExpire(int instances, int count, int installments) {
        ApplicationContext instance = IntStream.range(0, instances)
                .mapToObj(number -> start())
                .toList()
                .get(0);
        Workers<Order> orders = workers(instance, "orders");
        List<String> names =
                IntStream.range(0, count).mapToObj(number -> "Order " + number).toList();

        for (int seconds = 5; !payInTime(instance, names, installments, seconds); seconds *= 2) {
            names.forEach(name -> orders.onCommit().terminate(name));
            orders.terminate("Unpaid");
            await().until(() -> orders.stream().findAny().isEmpty());
        }

        await().pollInterval(Duration.ofSeconds(1))
                .until(() -> orders.stream().noneMatch(order -> order.state().isOpen()));
        assertThat(orders.stream().filter(order -> order.state().isExpired()).map(Status::name))
                .hasSize(1)
                .containsExactly("Unpaid");
    }

    private static boolean payInTime(ApplicationContext instance, List<String> names, int installments, int seconds) {
        Workers<Order> orders = workers(instance, "orders");
        Order open = new Order(Instant.now().plusSeconds(seconds), installments, false);
        orders.enlist(names.stream().collect(Collectors.toMap(name -> name, name -> open)));
        orders.enlist("Unpaid", open);
        transactionsOf(instance).executeWithoutResult(status -> {
            for (int paid = 0; paid < installments; paid++) {
                names.forEach(name -> orders.onCommit().send(name, new Payment()));
            }
            await().atMost(Duration.ofSeconds(60 + seconds))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> Instant.now().plusMillis(100L * seconds).isAfter(open.deadline()));
        });
        return Instant.now().isBefore(open.deadline());
    }
}
