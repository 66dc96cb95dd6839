package dev.dispatch.worker;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.Instant.EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a program sees of a worker whose message fails. {@code WaitTableTests} has all combinations. */
class WaitForMessageTests {

    record Order(int payments, boolean isExpired) {}

    record Payment(boolean isValid) implements WorkerMessage<Order> {}

    private static final Instant DEADLINE = EPOCH.plus(ofMinutes(1));

    private Predicate<Order> isDown = order -> true;
    private Schedule schedule = Schedule.at(DEADLINE);

    private final TestWorkers<Order> orders = new TestWorkers<>(
            new Receiver<Order, Payment>() {
                @Override
                public Order receive(Order order, Payment payment, Turn turn) throws IOException {
                    if (!payment.isValid()) {
                        throw new MessageRejectedException("Invalid");
                    }
                    if (isDown.test(order)) {
                        throw new IOException("The ledger is down");
                    }
                    return new Order(order.payments() + 1, order.isExpired());
                }

                @Override
                public Order turn(Order order, Turn turn) {
                    return new Order(order.payments(), order.payments() == 0);
                }

                @Override
                public Schedule schedule(Order order) {
                    return schedule;
                }
            },
            Order.class,
            EPOCH);

    private Status<Order> status() {
        return orders.find("1001").orElseThrow();
    }

    private void pay(int second, boolean... areValid) {
        orders.enlist("1001", new Order(0, false));
        orders.jump(ofSeconds(second));
        for (boolean isValid : areValid) {
            orders.send("1001", new Payment(isValid));
        }
    }

    @Test
    void statusSaysWhyInEachWayToGetIt() {
        List<@Nullable String> watched = new ArrayList<>();
        pay(0, true);
        var _ = orders.watch("1001", status -> watched.add(status.orElseThrow().lastFailure()));
        orders.pass(ZERO);

        String why = "Payment: IOException: The ledger is down";
        WorkerQuery failing = WorkerQuery.all().status(WorkerQuery.Condition.FAILING);
        assertThat(status().lastFailure()).isEqualTo(why);
        assertThat(orders.stream()).map(Status::lastFailure).containsExactly(why);
        assertThat(orders.page(failing, 0, 10).content())
                .map(Status::lastFailure)
                .containsExactly(why);

        isDown = order -> false;
        orders.pass(ofSeconds(1));
        assertThat(watched).containsExactly(null, why, null);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 60, 200})
    void deadlineWaitsForAPunctualPayment(int secondsOfOutage) {
        isDown = order -> orders.now().isBefore(DEADLINE.plusSeconds(secondsOfOutage));
        pay(59, false, true);

        orders.pass(ofHours(1));

        assertThat(status().state()).isEqualTo(new Order(1, false));
    }

    @Test
    void deadlineDoesNotWaitForALatePayment() {
        pay(61, true);

        orders.pass(ZERO);

        assertThat(status().state().isExpired()).isTrue();
    }

    @Test
    void deadlineWaitsOnlyUntilOneMessageHasUsedUpItsAttempts() {
        isDown = order -> !order.isExpired();
        pay(59, true, true, true);

        orders.pass(ofHours(1));

        assertThat(orders.deadLetters()).hasSize(1);
        assertThat(status().state()).isEqualTo(new Order(2, true));
    }

    @Test
    void deadLetterBeforeTheDeadlineDoesNotEndItsWait() {
        orders.maxAttempts(3);
        pay(0, true);
        orders.pass(ofSeconds(59));
        isDown = order -> orders.now().isBefore(DEADLINE.plusSeconds(1));

        orders.send("1001", new Payment(true));
        orders.pass(ofHours(1));

        assertThat(orders.deadLetters()).hasSize(1);
        assertThat(status().state()).isEqualTo(new Order(1, false));
    }

    @Test
    void runEndsTheWaitOfTheDeadline() {
        pay(59, true);
        orders.pass(ofSeconds(10));
        assertThat(status().state().isExpired()).isFalse();

        orders.run("1001");
        orders.pass(ZERO);

        assertThat(status().state().isExpired()).isTrue();
    }

    @Test
    void periodicTurnDoesNotWait() {
        schedule = Schedule.every(ofSeconds(1));
        pay(0, true);

        orders.pass(ZERO);

        assertThat(status().state().isExpired()).isTrue();
    }
}
