package dev.dispatch.measure;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.boot.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Measures how long messages take while a report holds a snapshot of PostgreSQL, which keeps the deleted rows of the
 * outbox. On one instance, one thread commits messages and waits until each is received, and another thread calls.
 */
public final class MeasureOldSnapshot {
    private static final int DEAD_ROWS = 1_000_000;
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final Duration GROWTH = Duration.ofSeconds(20);
    private static final int GROWTH_STEPS = 10;
    private static final Duration WINDOW = Duration.ofSeconds(30);
    private static final Semaphore received = new Semaphore(0);

    private final Workers<Account> accounts;
    private final HikariDataSource pool;
    private final Gauge durable;

    record Account(long cents) {}

    record Deposit(String idempotencyKey, boolean isCommitted) implements WorkerMessage<Account> {}

    @Import({EngineInternals.EngineOnly.class, SimpleMeterRegistry.class})
    static class Application {
        @Bean
        HikariDataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(PostgresqlServer.shared().createDatabase());
            pool.setUsername(PostgresqlServer.USER);
            pool.setPassword(PostgresqlServer.PASSWORD);
            return pool;
        }

        @Bean
        Receiver<Account, Deposit> accounts() {
            return new Receiver<>() {
                @Override
                public Account receive(Account account, Deposit deposit, Turn turn) {
                    received.release(deposit.isCommitted() ? 1 : 0);
                    return new Account(account.cents() + 1);
                }

                @Override
                public Account initial(String name) {
                    return new Account(0);
                }
            };
        }
    }

    private MeasureOldSnapshot(ConfigurableApplicationContext application) {
        accounts = DispatchExtension.workers(application, "accounts");
        pool = application.getBean(HikariDataSource.class);
        durable = application
                .getBean(MeterRegistry.class)
                .get("dispatch.store.durable")
                .gauge();
    }

    /** The argument is the number of workers that share the dead rows and the commits. */
    public static void main(String[] arguments) throws SQLException {
        try (ConfigurableApplicationContext application = MeasuredInstance.builder(Application.class, FreePorts.first())
                .properties("dispatch.store.type=application")
                .run()) {
            new MeasureOldSnapshot(application).run(arguments.length == 0 ? 1_000 : Integer.parseInt(arguments[0]));
        }
    }

    private void run(int workers) throws SQLException {
        measure("Warm-up", workers, WARM_UP);
        measure("Usual", workers, WINDOW);
        try (Connection report = pool.getConnection();
                Statement statement = report.createStatement()) {
            statement.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
            CompletableFuture<Void> growth = CompletableFuture.runAsync(
                    () -> addDeadRows(workers), Thread.ofPlatform().daemon()::start);
            measure("While the dead rows accumulate", workers, GROWTH);
            growth.join();
            measure("%,d dead rows of %,d workers".formatted(DEAD_ROWS, workers), workers, WINDOW);
            statement.execute("COMMIT");
        }
    }

    /** Each transaction inserts rows and deletes them, so the relay never sees them. */
    private void addDeadRows(int workers) {
        JdbcClient jdbc = JdbcClient.create(pool);
        for (int step = 0; step < GROWTH_STEPS; step++) {
            inTransaction(() -> {
                jdbc.sql("""
                    INSERT INTO dispatch_outbox (kind, roster, name, operation, created_at, state, next_turn_at, schedule) \
                    SELECT 'accounts', 0, 'Customer ' || n % ?, 'SEND', 0, repeat('x', 200), 0, 0 FROM generate_series(1, ?) n""").params(workers, DEAD_ROWS / GROWTH_STEPS).update();
                jdbc.sql("DELETE FROM dispatch_outbox WHERE created_at = 0").update();
            });
        }
        jdbc.sql("CHECKPOINT").update(); // rows that accumulate for an hour cause no burst of writes
    }

    private void measure(String title, int workers, Duration window) {
        CompletableFuture<String> commits = repeat(window, number -> {
            Deposit deposit = new Deposit(UUID.randomUUID().toString(), true);
            inTransaction(() -> accounts.onCommit().send("Customer " + number % workers, deposit));
            received.acquireUninterruptibly();
        });
        CompletableFuture<String> calls = repeat(
                window,
                number -> accounts.call(
                        "Caller " + number % 100, new Deposit(UUID.randomUUID().toString(), false)));
        boolean hadOutage = false;
        while (!commits.isDone() || !calls.isDone()) {
            hadOutage |= durable.value() == 0;
            MeasurePool.pause(20);
        }
        System.out.printf(
                "%s%n  commit: %s%n  call:   %s%n  outage: %s%n",
                title, commits.join(), calls.join(), hadOutage ? "yes" : "no");
    }

    private void inTransaction(Runnable work) {
        new TransactionTemplate(new JdbcTransactionManager(pool)).executeWithoutResult(status -> work.run());
    }

    private static CompletableFuture<String> repeat(Duration window, IntConsumer action) {
        return CompletableFuture.supplyAsync(() -> time(window, action), new SimpleAsyncTaskExecutor());
    }

    private static String time(Duration window, IntConsumer action) {
        List<Double> millis = new ArrayList<>();
        int refused = 0;
        for (long begin = System.nanoTime(); System.nanoTime() - begin < window.toNanos(); MeasurePool.pause(20)) {
            long start = System.nanoTime();
            try {
                action.accept(millis.size());
            } catch (WorkersUnavailableException e) {
                refused++;
            }
            millis.add((System.nanoTime() - start) / 1e6);
        }
        millis.sort(null);
        int count = millis.size();
        return "p50 %.0f ms, p99 %.0f ms, longest %.0f ms; %d in all, %d refused"
                .formatted(millis.get(count / 2), millis.get(count * 99 / 100), millis.get(count - 1), count, refused);
    }
}
