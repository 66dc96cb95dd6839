package dev.dispatch.engine.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.dispatch.engine.store.outbox.writer.CurrentTransaction;
import dev.dispatch.engine.store.outbox.writer.TransactionTracker;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The texts of refusals, and corner cases. {@code CallerContextTests} has the whole table. */
class CallerRulesTests {
    record Deposit(@Nullable String idempotencyKey) implements WorkerMessage<Integer> {}

    final class AccountWorker implements Receiver<Integer, Deposit> {
        @Override
        public Integer receive(Integer balance, Deposit deposit, Turn turn) {
            return balance + 1;
        }

        @Override
        public Integer turn(Integer balance, Turn turn) {
            inTurn.run();
            return balance;
        }

        @Override
        public Schedule schedule(Integer balance) {
            return Schedule.never();
        }
    }

    private final JdbcTransactionManager manager =
            new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    private final TestWorkers<Integer> accounts = new TestWorkers<>(new AccountWorker(), Integer.class, Instant.EPOCH);
    private Runnable inTurn = () -> {};

    @BeforeEach
    void enlist() {
        new TransactionTracker(new DefaultListableBeanFactory()).postProcessBeforeInitialization(manager, "manager");
        accounts.enlist(Map.of("Ada", 0, "Bob", 0));
    }

    static Stream<Arguments> changes() {
        return Stream.of(
                change("enlist", "enlist", workers -> workers.enlist("Eve", 1)),
                change("enlist", "enlist", workers -> workers.enlist(Map.of("Eve", 1))),
                change("put", "put", workers -> workers.put("Ada", 1)),
                change(
                        "update",
                        "send with a Receiver, or onCommit().put",
                        workers -> workers.update("Ada", balance -> 1)),
                change("send", "send", workers -> workers.send("Ada", new Deposit("key"))),
                change("run", "run", workers -> workers.run("Ada")),
                change("pause", "pause", workers -> workers.pause("Ada")),
                change("resume", "resume", workers -> workers.resume("Ada")),
                change("terminate", "terminate", workers -> workers.terminate("Ada")),
                change(
                        "terminateAll",
                        "terminate for each worker that page finds",
                        workers -> workers.terminateAll(WorkerQuery.all())));
    }

    private static Arguments change(String method, String deferred, Consumer<Workers<Integer>> change) {
        return arguments(method, deferred, change);
    }

    @ParameterizedTest
    @MethodSource("changes")
    void changeInAWritingTransactionIsRefused(String method, String deferred, Consumer<Workers<Integer>> change) {
        inTurn = () -> accounts.terminate("Bob");

        assertThatIllegalStateException()
                .isThrownBy(() -> in(TransactionDefinition.PROPAGATION_REQUIRED, () -> change.accept(accounts)))
                .withMessageStartingWith(method + " of test is not allowed in the transaction")
                .withMessageContainingAll("use onCommit()." + deferred + ".", "after the transaction");

        accounts.pass(Duration.ZERO);
        assertThat(accounts.stream().map(Status::state)).containsExactly(0, 0);
    }

    @Test
    void callbackBeforeTheCommitIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> with(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        accounts.put("Ada", 1);
                    }
                }))
                .withMessageStartingWith("put of test is not allowed");
    }

    @Test
    void newTransactionOfACallbackIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> with(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        service(TransactionDefinition.PROPAGATION_REQUIRES_NEW, () -> accounts.put("Ada", 1));
                    }
                }))
                .withMessageStartingWith("put of test is not allowed");
    }

    /** Spring tells its listeners of no end then. */
    @Test
    void transactionThatFailsBeforeItsCommitIsNotTakenForALaterOne() {
        assertThatThrownBy(() -> with(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        throw new TransactionSystemException("Refused");
                    }
                }))
                .hasMessage("Refused");

        assertThat(CurrentTransaction.resources()).containsExactly(Map.of());
    }

    @Test
    void turnMaySendOnlyMessagesWithKeys() {
        inTurn = () -> {
            accounts.send("Bob", new Deposit("key"));
            accounts.send("Bob", new Deposit(null));
        };

        accounts.run("Ada");
        accounts.pass(Duration.ofMinutes(1));

        assertThat(accounts.find("Ada").orElseThrow().lastFailure()).contains("use afterTurn(turn).send");
        assertThat(balance("Bob")).isOne();
    }

    @Test
    void transactionalTurnIsToldOfAfterTurn() {
        inTurn = () -> in(TransactionDefinition.PROPAGATION_REQUIRED, () -> accounts.put("Bob", 1));

        accounts.run("Ada");
        accounts.pass(Duration.ZERO);

        assertThat(accounts.find("Ada").orElseThrow().lastFailure()).contains("use afterTurn(turn).put");
    }

    @Test
    void fanOutThatIsTooLargeForATurnGoesOnAsItsErrorSays() {
        int wanted = 10_001;
        AtomicInteger step = new AtomicInteger(wanted);
        TestWorkers<Integer> senders = new TestWorkers<>(
                (done, turn) -> {
                    int next = Math.min(wanted, done + step.get());
                    IntStream.range(done, next)
                            .forEach(number -> accounts.afterTurn(turn).enlist("Customer " + number, 0));
                    if (next < wanted) {
                        turn.next(Duration.ZERO);
                    }
                    return next;
                },
                Integer.class,
                accounts);
        senders.enlist("Newsletter", 0);
        senders.pass(Duration.ZERO);
        assertThat(senders.find("Newsletter").orElseThrow().lastFailure())
                .contains("save your position in the state or in a table, and call turn.next(Duration.ZERO)");

        step.set(10_000);
        senders.pass(Duration.ofMinutes(1));

        assertThat(accounts.count(WorkerQuery.all().nameContains("Customer"))).isEqualTo(wanted);
    }

    private void with(TransactionSynchronization callback) {
        in(
                TransactionDefinition.PROPAGATION_REQUIRED,
                () -> TransactionSynchronizationManager.registerSynchronization(callback));
    }

    private void in(int propagation, Runnable work) {
        TransactionTemplate transaction = new TransactionTemplate(manager);
        transaction.setPropagationBehavior(propagation);
        transaction.executeWithoutResult(status -> work.run());
    }

    /** Runs the work as a method with {@code @Transactional}. */
    private void service(int propagation, Runnable work) {
        ProxyFactory proxies = new ProxyFactory(work);
        proxies.addAdvice(new TransactionInterceptor(
                (TransactionManager) manager, (method, type) -> new DefaultTransactionAttribute(propagation)));
        ((Runnable) proxies.getProxy()).run();
    }

    private int balance(String name) {
        return accounts.find(name).orElseThrow().state();
    }
}
