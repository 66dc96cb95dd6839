package dev.dispatch.functional.pools;

import static dev.dispatch.fixtures.CounterApplication.countersOf;
import static dev.dispatch.fixtures.CounterApplication.transactionsOf;
import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.CounterApplication.Add;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Transactions hold all connections of the pool, and use workers. Counters need a connection, and accounts do not. */
@Slow
class FullPoolTests {
    private static final int CONNECTIONS = 10;
    private static final String REMEDY = "Call outside the transaction";

    record Deposit(String idempotencyKey) implements WorkerMessage<Long> {}

    static class Accounts implements Receiver<Long, Deposit> {
        @Override
        public Long initial(String name) {
            return 0L;
        }

        @Override
        public Long receive(Long count, Deposit deposit, Turn turn) {
            return count + 1;
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @Test
    void callsSucceedIfTheirReceiverNeedsNoConnection() {
        var instance = CounterApplication.in(dispatch)
                .beans(beans -> beans.registerBean("accounts", Accounts.class))
                .run();
        Workers<Long> accounts = accountsOf(instance);

        assertThat(failuresOf(instance, 30, number -> accounts.call("Ada", new Deposit("Payment " + number))))
                .isEmpty();
        assertThat(accounts.find("Ada").orElseThrow().state()).isEqualTo(30);
    }

    @Test
    void oneCallerEndsADeadlockAndLaterOnesAreRefusedBeforeTheySend() {
        var instance = CounterApplication.in(dispatch).run();
        Workers<Integer> counters = countersOf(instance);

        List<String> failures = failuresOf(instance, 20, number -> counters.call("Counter", new Add(1)));

        assertThat(failures).hasSizeLessThanOrEqualTo(11).allMatch(failure -> failure.contains(REMEDY));
        assertThat(failures)
                .filteredOn(failure -> !failure.contains("the call is refused"))
                .singleElement()
                .asString()
                .endsWith("the message may still be handled");
        assertThat(counters.call("Counter", new Add(0))).isEqualTo(20 - failures.size() + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"update", "put"})
    void changeThatLeavesItsWorkerNoConnectionIsRefused(String method) {
        var instance = CounterApplication.in(dispatch).run("--dispatch.store.type=none");
        Workers<Integer> counters = countersOf(instance);
        HikariDataSource pool = instance.getBean(HikariDataSource.class);
        CompletableFuture<Boolean> workerIsBusy = new CompletableFuture<>();

        List<String> failures = failuresOf(instance, CONNECTIONS, number -> {
            if (number == 0) {
                counters.send("Counter", new Add(100));
                await().until(() -> pool.getHikariPoolMXBean().getThreadsAwaitingConnection() == 1);
                workerIsBusy.complete(true);
            }
            assertThat(workerIsBusy).succeedsWithin(PatientWaits.LIMIT);
            if (method.equals("put")) {
                counters.put("Counter", 1);
            } else {
                counters.update("Counter", count -> count + 1);
            }
        });

        assertThat(failures).singleElement().asString().contains(REMEDY);
        assertThat(counters.call("Counter", new Add(0))).isEqualTo(method.equals("put") ? 1 : 109);
    }

    @Test
    void callWithAKeyLeavesAConnectionForAStoreThatBorrows() {
        var instance = startWithWrappedPool();
        Workers<Long> accounts = accountsOf(instance);

        assertThat(failuresOf(instance, CONNECTIONS, number -> accounts.call("Ada", new Deposit("Payment " + number))))
                .singleElement()
                .asString()
                .contains("the call is refused", REMEDY);
        assertThat(accounts.find("Ada").orElseThrow().state()).isEqualTo(CONNECTIONS - 1);
    }

    private ApplicationContext startWithWrappedPool() {
        return CounterApplication.in(dispatch)
                .beans(beans -> {
                    beans.registerBean("accounts", Accounts.class);
                    beans.registerBean(
                            "wrapper",
                            DataSource.class,
                            () -> new DelegatingDataSource(beans.getBean(HikariDataSource.class)) {},
                            wrapper -> wrapper.setPrimary(true));
                })
                .run();
    }

    private static Workers<Long> accountsOf(ApplicationContext instance) {
        return workers(instance, "accounts");
    }

    /**
     * Runs each request in a read-only transaction, all at once. The first requests wait until they hold the whole
     * pool.
     */
    private static List<String> failuresOf(ApplicationContext instance, int requests, IntConsumer request) {
        TransactionTemplate transaction = transactionsOf(instance);
        transaction.setReadOnly(true);
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Boolean> poolIsFull = new CompletableFuture<>();
        List<CompletableFuture<Optional<String>>> failures = IntStream.range(0, requests)
                .mapToObj(number -> CompletableFuture.runAsync(
                                () -> transaction.executeWithoutResult(status -> {
                                    if (begun.incrementAndGet() == CONNECTIONS) {
                                        poolIsFull.complete(true);
                                    }
                                    assertThat(poolIsFull).succeedsWithin(PatientWaits.LIMIT);
                                    request.accept(number);
                                }),
                                task -> new Thread(task).start())
                        .handle((done, failure) -> Optional.ofNullable(failure).map(String::valueOf)))
                .toList();
        return failures.stream().flatMap(each -> each.join().stream()).toList();
    }
}
