package dev.dispatch.worker;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.Instant.EPOCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a program sees of a worker that waits. {@code WaitTableTests} has all combinations. */
class WaitTests {

    /** {@code schedule} is "once", "fromNow" or a number of minutes between turns. */
    record Hook(String note, String schedule) {}

    @Nested
    class AfterAnUpdate {
        private final List<Instant> posts = new ArrayList<>();
        private String answer = "500";

        private final TestWorkers<Hook> hooks = new TestWorkers<>(
                new Worker<Hook>() {
                    @Override
                    public Hook turn(Hook hook, Turn turn) throws IOException {
                        posts.add(hooks().now());
                        switch (answer) {
                            case "snooze" -> turn.snooze(ofHours(1));
                            case "retryAfter" -> turn.retryAfter(ofHours(1));
                            default -> {}
                        }
                        if (answer.equals("snooze") || answer.equals("200")) {
                            return hook;
                        }
                        throw new IOException("HTTP " + answer);
                    }

                    @Override
                    public Schedule schedule(Hook hook) {
                        return switch (hook.schedule()) {
                            case "once" -> Schedule.once();
                            case "fromNow" -> Schedule.at(hooks().now());
                            default -> Schedule.every(ofMinutes(Long.parseLong(hook.schedule())));
                        };
                    }
                },
                Hook.class,
                EPOCH);

        private TestWorkers<Hook> hooks() {
            return hooks;
        }

        private Status<Hook> status() {
            return hooks.find("Shop").orElseThrow();
        }

        private void failOnce(String how, String schedule) {
            answer = how;
            hooks.enlist("Shop", new Hook("", schedule));
            hooks.step();
            hooks.jump(ofMinutes(1));
        }

        @Test
        void workerHasGivenUpUntilItIsResumed() {
            hooks.maxAttempts(1);
            failOnce("500", "once");

            hooks.update("Shop", hook -> new Hook("corrected", "once"));
            hooks.put("Shop", new Hook("replaced", "once"));

            assertThat(status().gaveUp()).isTrue();
            assertThat(status().lastFailure()).contains("HTTP 500");
            assertThat(hooks.count(WorkerQuery.all().status(WorkerQuery.Condition.GAVE_UP)))
                    .isOne();

            answer = "200";
            hooks.resume("Shop");
            hooks.pass(ZERO);
            assertThat(posts).hasSize(2);
            assertThat(status()).returns(false, Status::gaveUp).returns(null, Status::lastFailure);
        }

        @Test
        void workerThatHasGivenUpKeepsItsNewDeadlineThroughAnotherUpdate() {
            answer = "200";
            hooks.maxAttempts(1).enlist("Shop", new Hook("", "1"));
            hooks.step();
            answer = "500";
            hooks.pass(ofMinutes(1));

            hooks.update("Shop", hook -> new Hook("", "60"));
            hooks.update("Shop", hook -> new Hook("corrected", "60"));

            assertThat(status()).returns(true, Status::gaveUp).returns(EPOCH.plus(ofHours(1)), Status::nextTurn);
        }

        @ParameterizedTest
        @CsvSource({
            "snooze, once",
            "snooze, 5",
            "snooze, fromNow",
            "retryAfter, once",
            "retryAfter, 5",
            "retryAfter, fromNow"
        })
        void delayThatTheTurnHasAskedForStays(String how, String schedule) {
            failOnce(how, schedule);

            hooks.update("Shop", hook -> new Hook("a note", schedule));
            hooks.pause("Shop");
            hooks.update("Shop", hook -> new Hook("another note", schedule));
            hooks.resume("Shop");
            hooks.pass(ofMinutes(59));

            assertThat(posts).containsExactly(EPOCH, EPOCH.plus(ofHours(1)));
        }

        @ParameterizedTest
        @CsvSource({
            "snooze, schedule",
            "snooze, put",
            "snooze, run",
            "retryAfter, schedule",
            "retryAfter, put",
            "retryAfter, run"
        })
        void newScheduleAPutAndARunEndTheDelay(String how, String change) {
            failOnce(how, "5");

            switch (change) {
                case "schedule" -> hooks.update("Shop", hook -> new Hook("", "once"));
                case "put" -> hooks.put("Shop", new Hook("", "5"));
                default -> hooks.run("Shop");
            }
            hooks.pass(ZERO);

            assertThat(posts).hasSize(2);
        }

        @Test
        void backoffEnds() {
            answer = "500";
            hooks.enlist("Shop", new Hook("", "once"));
            hooks.pass(ZERO);

            hooks.update("Shop", hook -> new Hook("corrected", "once"));
            hooks.pass(ZERO);

            assertThat(posts).containsExactly(EPOCH, EPOCH);
        }
    }

    record Order(int payments, boolean isExpired) {}

    record Payment(boolean isValid) implements WorkerMessage<Order> {}

    @Nested
    class WithAFailingMessage {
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
            var _ = orders.watch(
                    "1001", status -> watched.add(status.orElseThrow().lastFailure()));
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

    /** Zero fails, and a change below a balance of zero is rejected. */
    record Booking(long cents) implements WorkerMessage<Long> {}

    static class Accounts implements Receiver<Long, Booking> {
        @Override
        public Long receive(Long balance, Booking booking, Turn turn) throws IOException {
            if (booking.cents() == 0) {
                throw new IOException("The ledger is down");
            }
            if (balance + booking.cents() < 0) {
                throw new MessageRejectedException("The balance is too low");
            }
            return balance + booking.cents();
        }

        @Override
        public Long initial(String name) {
            return 0L;
        }
    }

    @Nested
    class ForAFirstMessage {
        private final TestWorkers<Long> accounts = new TestWorkers<>(new Accounts(), Long.class, EPOCH);

        @ParameterizedTest
        @ValueSource(longs = {-5, 0})
        void messagesThatNeverSucceedLeaveNoWorker(long cents) {
            accounts.send("Ada", new Booking(cents));
            accounts.send("Ada", new Booking(cents));
            accounts.pass(ofHours(1));

            assertThat(accounts.deadLetters()).hasSize(2);
            assertThat(accounts.find("Ada")).isEmpty();
            assertThat(accounts.findEnded("Ada")).isEmpty();
            assertThat(accounts.enlist("Ada", 1_000L)).isTrue();
        }

        @Test
        void rejectedCallLeavesNoWorker() {
            assertThatExceptionOfType(MessageFailedException.class)
                    .isThrownBy(() -> accounts.call("Ada", new Booking(-5)));

            accounts.onCommit().enlist("Ada", 1_000L);

            assertThat(accounts.find("Ada")).map(Status::state).contains(1_000L);
        }

        @Test
        void rejectedMessageLeavesTheLastEndOfItsName() {
            accounts.enlist("Ada", 7L);
            accounts.terminate("Ada");

            accounts.send("Ada", new Booking(-5));
            accounts.pass(ZERO);

            assertThat(accounts.findEnded("Ada")).map(Ended::state).contains(7L);
        }

        @ParameterizedTest
        @CsvSource({"message, 7", "update, 7", "put, 7", "enlist, 7", "pause, 0", "run, 0"})
        void workerStaysIfSomethingElseReliesOnIt(String what, long balance) {
            accounts.send("Ada", new Booking(0));
            accounts.pass(ZERO);

            switch (what) {
                case "message" -> accounts.send("Ada", new Booking(7));
                case "update" -> accounts.update("Ada", cents -> 7L);
                case "put" -> accounts.put("Ada", 7L);
                case "enlist" -> assertThat(accounts.enlist("Ada", 7L)).isFalse();
                case "run" -> accounts.run("Ada");
                default ->
                    assertThat(accounts.pause("Ada") && accounts.resume("Ada")).isTrue();
            }
            accounts.pass(ofHours(1));

            assertThat(accounts.find("Ada")).map(Status::state).contains(balance);
        }

        @Test
        void enlistKeepsItsPlaceAmongTheMessagesAndBlocksNothing() {
            for (String name : List.of("Before", "After", "Paused", "Terminated")) {
                accounts.send(name, new Booking(0));
            }
            accounts.send("After", new Booking(5));
            for (String name : List.of("Before", "After", "Paused", "Terminated")) {
                accounts.onCommit().enlist(name, 1_000L);
            }
            accounts.send("Before", new Booking(5));
            accounts.pause("Paused");
            accounts.terminate("Terminated");
            accounts.pass(ofHours(1));
            accounts.resume("Paused");
            accounts.pass(ofHours(1));

            assertThat(accounts.stream().map(status -> status.name() + " " + status.state()))
                    .containsExactlyInAnyOrder("Before 1005", "After 5", "Paused 1000");
        }

        @ParameterizedTest
        @CsvSource({"-5, 1000", "0, 1000", "5, 5"})
        void enlistOfATurnTakesEffectUnlessTheMessageSucceeds(long cents, long balance) {
            Worker<String> bank = (name, turn) -> {
                accounts.afterTurn(turn).send(name, new Booking(cents));
                accounts.afterTurn(turn).enlist(name, 1_000L);
                return name;
            };
            new TestWorkers<>(bank, String.class, accounts).enlist("Bank", "Ada");

            accounts.pass(ofHours(1));

            assertThat(accounts.find("Ada")).map(Status::state).contains(balance);
        }
    }
}
