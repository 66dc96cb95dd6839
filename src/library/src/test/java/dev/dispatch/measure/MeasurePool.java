package dev.dispatch.measure;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * Measures what a burst of turns does to the application's own queries, with default settings on PostgreSQL. The
 * arguments are the number of workers and the steps of a turn, for one kind or two: {@code 1000 tx:500}, or {@code 300
 * http:1000,query:500 3000 query:1,http:1000}. The numbers are milliseconds; {@code raw} is a query without Spring, and
 * {@code async} is one on another thread. With a last argument such as {@code 8}, the application holds that many of
 * its ten connections throughout.
 */
public final class MeasurePool {
    private MeasurePool() {}

    static class Transactions {
        @Transactional
        public void run(Runnable work) {
            work.run();
        }
    }

    /** The state of a worker is its steps. */
    static class Load implements Worker<String> {
        final List<Long> endedAt = new CopyOnWriteArrayList<>();
        final AtomicInteger running = new AtomicInteger();
        final AtomicInteger mostRunning = new AtomicInteger();
        final AtomicInteger failed = new AtomicInteger();
        volatile long mostRunningAt;
        private final JdbcTemplate jdbc;
        private final Transactions transactions;

        Load(DataSource pool, Transactions transactions) {
            this.jdbc = new JdbcTemplate(pool);
            this.transactions = transactions;
        }

        @Override
        public String turn(String steps, Turn turn) throws SQLException {
            int count = running.incrementAndGet();
            if (count > mostRunning.getAndAccumulate(count, Math::max)) {
                mostRunningAt = System.nanoTime();
            }
            try {
                for (String step : steps.split(",", -1)) {
                    take(step.replaceAll(":.*", ""), Integer.parseInt(step.replaceAll(".*:", "")));
                }
                endedAt.add(System.nanoTime());
                return steps;
            } catch (SQLException | RuntimeException e) {
                failed.incrementAndGet();
                throw e;
            } finally {
                running.decrementAndGet();
            }
        }

        private void take(String step, int millis) throws SQLException {
            String sql = "SELECT pg_sleep(%s)".formatted(millis / 1e3);
            switch (step) {
                case "tx" -> transactions.run(() -> jdbc.execute(sql));
                case "query" -> jdbc.execute(sql);
                case "async" ->
                    CompletableFuture.runAsync(() -> jdbc.execute(sql), new SimpleAsyncTaskExecutor())
                            .join();
                case "http" -> pause(millis);
                case "raw" -> {
                    try (Connection connection =
                                    Objects.requireNonNull(jdbc.getDataSource()).getConnection();
                            Statement statement = connection.createStatement()) {
                        statement.execute(sql);
                    }
                }
                default -> throw new IllegalArgumentException("A step is tx, query, async, raw or http, not " + step);
            }
        }
    }

    @EnableTransactionManagement
    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        @Bean
        HikariDataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(PostgresqlServer.shared().createDatabase());
            pool.setUsername(PostgresqlServer.USER);
            pool.setPassword(PostgresqlServer.PASSWORD);
            return pool;
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource pool) {
            return new JdbcTransactionManager(pool);
        }

        @Bean
        Transactions transactions() {
            return new Transactions();
        }

        @Bean
        Load first(DataSource pool, Transactions transactions) {
            return new Load(pool, transactions);
        }

        @Bean
        Load second(DataSource pool, Transactions transactions) {
            return new Load(pool, transactions);
        }
    }

    public static void main(String[] arguments) throws SQLException {
        try (ConfigurableApplicationContext application = MeasuredInstance.builder(Application.class, FreePorts.first())
                .properties("dispatch.store.type=application")
                .run()) {
            measure(application, arguments);
        }
    }

    private static void measure(ConfigurableApplicationContext application, String[] arguments) throws SQLException {
        HikariDataSource pool = application.getBean(HikariDataSource.class);
        List<String> kinds = List.of("first", "second").subList(0, arguments.length / 2);
        List<Load> loads = kinds.stream()
                .map(kind -> application.getBean(kind, Load.class))
                .toList();
        int held = arguments.length % 2 == 0 ? 0 : Integer.parseInt(arguments[arguments.length - 1]);
        for (int count = 0; count < held; count++) {
            pool.getConnection(); // closed with the pool
        }
        // Requests come whether or not the last one has its answer
        List<Long> queries = new CopyOnWriteArrayList<>();
        ExecutorService requests = Executors.newCachedThreadPool();
        ScheduledExecutorService users = Executors.newSingleThreadScheduledExecutor();
        Runnable request = () -> {
            long begin = System.nanoTime();
            try {
                new JdbcTemplate(pool).execute("SELECT 1");
            } finally {
                queries.add(System.nanoTime() - begin);
            }
        };
        var _ = users.scheduleAtFixedRate(() -> requests.execute(request), 0, 20, TimeUnit.MILLISECONDS);
        long start = System.nanoTime();
        long lag;
        try {
            long total = 0;
            for (int i = 0; i < kinds.size(); i++) {
                String steps = arguments[2 * i + 1];
                total += DispatchExtension.<String>workers(application, kinds.get(i))
                        .enlist(IntStream.range(0, Integer.parseInt(arguments[2 * i]))
                                .boxed()
                                .collect(Collectors.toMap(number -> "Visit " + number, number -> steps)));
            }
            lag = awaitSaved(pool.getJdbcUrl(), loads, total);
        } finally {
            users.shutdown();
            requests.shutdown();
        }
        await().until(requests::isTerminated);

        queries.sort(null);
        System.out.printf(
                "The application's query: p50 %d ms, p90 %d ms, p99 %d ms, longest %d ms. The store: at most %d ms behind%n",
                millis(queries.get(queries.size() / 2)),
                millis(queries.get(queries.size() * 9 / 10)),
                millis(queries.get(queries.size() * 99 / 100)),
                millis(queries.getLast()),
                millis(lag));
        loads.forEach(load -> System.out.printf(
                "%d turns in %d ms, %s failed; %s at once after %d ms%n",
                load.endedAt.size(),
                millis(Collections.max(load.endedAt) - start),
                load.failed,
                load.mostRunning,
                millis(load.mostRunningAt - start)));
    }

    /** Returns the longest time for which the store had fewer turns than had ended. */
    private static long awaitSaved(String url, List<Load> loads, long total) throws SQLException {
        try (Connection own = DriverManager.getConnection(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD)) {
            JdbcTemplate store = new JdbcTemplate(new SingleConnectionDataSource(own, true));
            long lag = 0;
            for (int saved = 0; saved < total; pause(100)) {
                long now = System.nanoTime();
                saved = Objects.requireNonNull(
                        store.queryForObject("SELECT count(*) FROM dispatch_workers WHERE turn > 0", Integer.class));
                long oldest = loads.stream()
                        .flatMap(load -> load.endedAt.stream())
                        .sorted()
                        .skip(saved)
                        .findFirst()
                        .orElse(now);
                lag = Math.max(lag, now - oldest);
            }
            return lag;
        }
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    public static void pause(long millis) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
                .join();
    }
}
