package dev.dispatch.functional.messages;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The store borrows from a wrapped pool, and transactions hold all its connections. */
@Slow
class BorrowedPoolTests {
    private static final int CONNECTIONS = 10;

    record Deposit(String idempotencyKey, long cents) implements WorkerMessage<Long> {}

    @Kind("accounts")
    static class Accounts implements Receiver<Long, Deposit> {
        @Override
        public Long initial(String name) {
            return 0L;
        }

        @Override
        public Long receive(Long cents, Deposit deposit, Turn turn) {
            return cents + deposit.cents();
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @DatabaseSource
    void messageWithAKeyCreatesItsWorkerAndCountsOnce(TestDatabase database, @TempDir Path folder) {
        HikariDataSource pool = dispatch.pool(database.create(folder));
        ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .storingIn(new DelegatingDataSource(pool) {})
                .sources(Accounts.class)
                .run();
        Workers<Long> accounts = workers(instance, "accounts");
        var transaction = new TransactionTemplate(new JdbcTransactionManager(instance.getBean(DataSource.class)));
        List<String> names =
                IntStream.range(0, 30).mapToObj(number -> "Customer " + number).toList();
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Boolean> poolIsFull = new CompletableFuture<>();

        names.stream()
                .map(name -> new SimpleAsyncTaskExecutor()
                        .submitCompletable(() -> afterCommit(transaction, () -> {
                            if (begun.incrementAndGet() == CONNECTIONS) {
                                poolIsFull.complete(true);
                            }
                            assertThat(poolIsFull).succeedsWithin(PatientWaits.LIMIT);
                            accounts.send(name, new Deposit("payment", 100));
                            accounts.send(name, new Deposit("payment", 100));
                        })))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(names)
                .map(name -> accounts.call(name, new Deposit("last", 1)))
                .containsOnly(101L);
    }

    /** Like a {@code @TransactionalEventListener}, the work still holds the connection. */
    private static void afterCommit(TransactionTemplate transaction, Runnable work) {
        transaction.executeWithoutResult(
                status -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        work.run();
                    }
                }));
    }
}
