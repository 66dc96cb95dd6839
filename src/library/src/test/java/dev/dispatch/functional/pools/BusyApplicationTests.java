package dev.dispatch.functional.pools;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.functional.pools.SecondConnectionTests.Tasks;
import dev.dispatch.testing.Slow;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;

/** Turns that make one query, and then fetch, use the connections that a busy pool has left. */
@Slow
class BusyApplicationTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Tasks fetches = new Tasks();
    private final Tasks exports = new Tasks();
    private final ApplicationContext instance = CounterApplication.in(dispatch)
            .beans(beans -> {
                beans.registerBean("fetches", Tasks.class, () -> fetches);
                beans.registerBean("exports", Tasks.class, () -> exports);
            })
            .run();
    private final HikariDataSource pool = instance.getBean(HikariDataSource.class);
    private final JdbcTemplate sql = new JdbcTemplate(pool);
    private final List<Connection> kept = new ArrayList<>();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final AtomicInteger mostQuerying = new AtomicInteger();
    private final AtomicInteger mostFetching = new AtomicInteger();

    @AfterEach
    void endTurns() {
        fetches.task = () -> {};
        end.complete(true);
    }

    @Test
    void manyTurnsFetchAtOnceWhileTheApplicationKeepsOneOfTwoConnections() throws SQLException {
        keep(1, 2);

        startFetches(0);

        await().until(() -> mostFetching.get() >= 16);
    }

    @Test
    void twoTurnsQueryAtOnceWhileTheApplicationKeepsSixOfTenConnections() throws SQLException {
        keep(6, 10);

        startFetches(100);

        await().until(() -> fetches.ended.get() >= 10);
        mostQuerying.set(0); // any rule admits the first two turns together
        await().until(() -> mostQuerying.get() >= 2);
    }

    @Test
    void turnsGoOnWhileALongTurnOfAnotherKindQueriesOnEightThreads() throws SQLException {
        keep(0, 5);
        AtomicInteger queries = new AtomicInteger();
        exports.task = () -> {
            sql.execute("SELECT 1");
            for (int thread = 0; thread < 8; thread++) {
                new SimpleAsyncTaskExecutor().execute(() -> {
                    while (!end.isDone()) {
                        sql.execute((Connection connection) -> spend(50, new AtomicInteger(), new AtomicInteger()));
                        queries.incrementAndGet();
                    }
                });
            }
            end.join();
        };
        DispatchExtension.<Integer>workers(instance, "exports").enlist("Export", 0);
        await().until(() -> queries.get() >= 8);

        startFetches(0);

        await().until(() -> fetches.ended.get() >= 10);
    }

    private void keep(int connections, int ofPool) throws SQLException {
        pool.setMinimumIdle(0);
        pool.setMaximumPoolSize(ofPool);
        sql.execute("SELECT 1");
        pool.getHikariPoolMXBean().softEvictConnections();
        while (kept.size() < connections) {
            kept.add(pool.getConnection());
        }
    }

    private void startFetches(int queryMillis) {
        AtomicInteger querying = new AtomicInteger();
        AtomicInteger fetching = new AtomicInteger();
        fetches.task = () -> {
            sql.execute((Connection connection) -> spend(queryMillis, querying, mostQuerying));
            spend(500, fetching, mostFetching);
        };
        DispatchExtension.<Integer>workers(instance, "fetches")
                .enlist(IntStream.range(0, 1_000)
                        .boxed()
                        .collect(Collectors.toMap(number -> "Page " + number, number -> number)));
    }

    /** Lets time pass, and counts the threads that do so at once. */
    private static int spend(int millis, AtomicInteger threads, AtomicInteger most) {
        most.accumulateAndGet(threads.incrementAndGet(), Math::max);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
        return threads.decrementAndGet();
    }
}
