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
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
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

    /** No receiver. */
    static class Reminders implements Worker<Order> {
        final Queue<String> sent = new ConcurrentLinkedQueue<>();

        @Override
        public Order turn(Order order, Turn turn) {
            sent.add(turn.name());
            turn.finish();
            return order;
        }

        @Override
        public Schedule schedule(Order order) {
            return Schedule.at(order.deadline());
        }
    }

    private ApplicationContext start() {
        return CounterApplication.in(dispatch)
                .beans(context -> context.registerBean("orders", Orders.class))
                .beans(context -> context.registerBean("reminders", Reminders.class))
                .run("--dispatch.workers.orders.max-messages=10");
    }

    @ParameterizedTest
    @CsvSource({"1, 10000, 1", "2, 3000, 1", "1, 3, 100"})
    void ordersThatOneTransactionPaysJustInTimeDoNotExpire(int instances, int count, int installments) {
        ApplicationContext instance = IntStream.range(0, instances)
                .mapToObj(number -> start())
                .toList()
                .get(0);
        Workers<Order> orders = workers(instance, "orders");

        commitJustInTime(instance, orders, count, installments, name -> {
            for (int paid = 0; paid < installments; paid++) {
                orders.onCommit().send(name, new Payment());
            }
        });

        await().pollInterval(Duration.ofSeconds(1))
                .until(() -> orders.stream().noneMatch(order -> order.state().isOpen()));
        assertThat(orders.stream().filter(order -> order.state().isExpired()).map(Status::name))
                .containsExactly("Untouched");
    }

    @Test
    void remindersThatOneTransactionCancelsJustInTimeAreNotSent() {
        ApplicationContext instance = start();
        Workers<Order> reminders = workers(instance, "reminders");

        int round = commitJustInTime(instance, reminders, 10_000, 0, reminders.onCommit()::terminate);

        await().pollInterval(Duration.ofSeconds(1))
                .until(() -> reminders.stream().findAny().isEmpty());
        assertThat(instance.getBean(Reminders.class).sent).noneMatch(name -> name.startsWith("Round " + round));
        assertThat(instance.getBean(Reminders.class).sent).contains("Untouched");
    }

    /**
     * Enlists workers, and changes all but one of them shortly before their deadline. A slow machine commits too late,
     * which proves nothing. So further rounds have more time. Returns the number of the last round.
     */
    private static int commitJustInTime(
            ApplicationContext instance, Workers<Order> orders, int count, int installments, Consumer<String> change) {
        for (int round = 0; ; round++) {
            long seconds = 5L << round;
            Order open = new Order(Instant.now().plusSeconds(seconds), installments, false);
            String prefix = "Round " + round + ", order ";
            List<String> names = IntStream.range(0, count)
                    .mapToObj(number -> prefix + number)
                    .toList();
            orders.enlist(names.stream().collect(Collectors.toMap(name -> name, name -> open)));
            orders.enlist("Untouched", open);
            transactionsOf(instance).executeWithoutResult(status -> {
                names.forEach(change);
                await().atMost(Duration.ofSeconds(60 + seconds))
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> Instant.now().plusMillis(100 * seconds).isAfter(open.deadline()));
            });
            if (Instant.now().isBefore(open.deadline())) {
                return round;
            }
            names.forEach(orders.onCommit()::terminate);
            orders.terminate("Untouched");
            await().until(() -> orders.stream().findAny().isEmpty());
        }
    }
}
