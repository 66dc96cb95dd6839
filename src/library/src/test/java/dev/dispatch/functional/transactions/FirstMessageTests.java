package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.CounterApplication.transactionsOf;
import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.worker.MessageFailedException;
import dev.dispatch.worker.MessageRejectedException;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationContext;

/** An account that a rejected withdrawal has created must not take the place of the one that a transaction opens. */
class FirstMessageTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    record Account(long cents) {}

    record Booking(long cents) implements WorkerMessage<Account> {}

    static class Accounts implements Receiver<Account, Booking> {
        @Override
        public Account receive(Account account, Booking booking, Turn turn) {
            if (account.cents() + booking.cents() < 0) {
                throw new MessageRejectedException("The balance is too low");
            }
            return new Account(account.cents() + booking.cents());
        }

        @Override
        public Account initial(String name) {
            return new Account(0);
        }
    }

    @Test
    void enlistOfTheOutboxOpensTheAccountBeforeAndAfterTheRejection() {
        ApplicationContext instance = CounterApplication.in(dispatch)
                .beans(context -> context.registerBean("accounts", Accounts.class))
                .run();
        Workers<Account> accounts = workers(instance, "accounts");
        assertThatExceptionOfType(MessageFailedException.class)
                .isThrownBy(() -> accounts.call("After", new Booking(-5)));
        assertThat(accounts.findEnded("After")).isEmpty();

        transactionsOf(instance).executeWithoutResult(_ -> {
            accounts.onCommit().send("Before", new Booking(-5));
            accounts.onCommit().send("Accepted", new Booking(5));
            for (String name : new String[] {"After", "Before", "Accepted"}) {
                accounts.onCommit().enlist(name, new Account(1_000));
                accounts.onCommit().send(name, new Booking(1));
            }
        });

        await().untilAsserted(() -> assertThat(accounts.stream()
                        .collect(Collectors.toMap(
                                Status::name, status -> status.state().cents())))
                .isEqualTo(Map.of("After", 1_001L, "Before", 1_001L, "Accepted", 6L)));
    }
}
