package dev.dispatch.functional.pools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;

/** A backlog of turns that take a second connection leaves the application its part of the pool. */
@Slow
class SecondConnectionTests {
    private static final int BACKLOG = 300;
    private static final Duration OBSERVED = Duration.ofSeconds(1);

    /** Each turn runs the same task. */
    static class Tasks implements Worker<Integer> {
        final AtomicInteger ended = new AtomicInteger();
        volatile Runnable task = () -> {};

        @Override
        public Integer turn(Integer state, Turn turn) {
            task.run();
            ended.incrementAndGet();
            return state;
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Tasks briefs = new Tasks();
    private final ApplicationContext instance = CounterApplication.in(dispatch)
            .beans(beans -> {
                beans.registerBean("briefs", Tasks.class, () -> briefs);
                beans.registerBean("tasks", Tasks.class, Tasks::new);
            })
            .run();
    private final HikariDataSource pool = instance.getBean(HikariDataSource.class);
    private final JdbcTemplate sql = new JdbcTemplate(pool);
    private final List<Connection> held = new ArrayList<>();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final AtomicInteger pastFirstQuery = new AtomicInteger();

    /**
     * The gate begins to track connections only when a turn has had to wait. These turns have their own kind, because
     * the gate expects the next turns of a kind to behave like those that have just ended.
     */
    @BeforeEach
    void holdEightOfTenConnectionsAndLetTurnsWait() throws SQLException {
        while (held.size() < 8) {
            held.add(pool.getConnection());
        }
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Boolean> hasQueue = new CompletableFuture<>();
        startBacklog("briefs", () -> {
            begun.incrementAndGet();
            sql.execute("SELECT 1");
            hasQueue.join(); // or one thread could take all turns, and none would wait
        });
        try {
            // Two turns are inside, and the third has had the time to reach the gate
            await().during(Duration.ofMillis(200)).until(() -> begun.get() > 2);
        } finally {
            hasQueue.complete(true);
        }
        await().until(() -> briefs.ended.get() == BACKLOG);
    }

    @AfterEach
    void endTurns() {
        end.complete(true);
    }

    @Test
    void queriesThatTurnsAwaitOnAnExecutorLeaveTheApplicationAConnection() {
        pool.setMaximumPoolSize(50); // on a busy machine, the gate can admit a few turns too many

        startBacklog("tasks", () -> {
            CompletableFuture<Boolean> connected = new CompletableFuture<>();
            // Keeps the first connection until it has the second, or the outcome would depend on the scheduler
            sql.execute((Connection first) -> {
                new SimpleAsyncTaskExecutor()
                        .execute(() -> sql.execute((Connection second) -> connected.complete(true) && end.join()));
                return CompletableFuture.anyOf(connected, end).join();
            });
            pastFirstQuery.incrementAndGet();
            end.join();
        });

        await().until(() -> pastFirstQuery.get() + held.size() >= 40);
        await().during(OBSERVED).until(() -> pastFirstQuery.get() + held.size() < 50);
        assertThat(sql.queryForObject("SELECT 1", Integer.class)).isOne();
    }

    @Test
    void busyApplicationSharesItsLastConnectionsWithOnlyTwoTurns() {
        startBacklog("tasks", () -> {
            sql.execute("SELECT 1");
            pastFirstQuery.incrementAndGet();
            end.join();
            sql.execute("SELECT 2");
        });

        await().during(OBSERVED).until(() -> pastFirstQuery.get() == 2);
        end.complete(true);
        await().until(() -> pastFirstQuery.get() == BACKLOG);
    }

    private void startBacklog(String kind, Runnable task) {
        instance.getBean(kind, Tasks.class).task = task;
        DispatchExtension.<Integer>workers(instance, kind)
                .enlist(IntStream.range(0, BACKLOG)
                        .boxed()
                        .collect(Collectors.toMap(number -> "Task " + number, number -> number)));
    }
}
