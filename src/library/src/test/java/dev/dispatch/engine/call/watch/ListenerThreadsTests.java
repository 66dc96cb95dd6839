package dev.dispatch.engine.call.watch;

import static dev.dispatch.engine.call.watch.ListenerThreads.CHECK_MILLIS;
import static dev.dispatch.engine.call.watch.ListenerThreads.LONG_CALL_CHECKS;
import static dev.dispatch.engine.call.watch.ListenerThreads.STALL_CHECKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.util.StringUtils;

/** Real threads, but the test runs each check, so time is virtual. */
@ExtendWith(OutputCaptureExtension.class)
class ListenerThreadsTests {
    private static final String WARNING = "Watch listeners of lots are stalled";

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ThreadPoolExecutor pool = WatchPoller.threads("listener", ListenerThreads.THREADS);
    private final Queue<Runnable> checks = new ConcurrentLinkedQueue<>();
    private final AtomicLong nanos = new AtomicLong();
    private final ListenerThreads threads = new ListenerThreads("lots", pool, checks::add, nanos::get);
    private final Set<Thread> waiting = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    @AfterEach
    void stop() {
        end.complete(true);
        pool.shutdown();
    }

    private void add(int count, Runnable listener) {
        for (int number = 0; number < count; number++) {
            threads.execute(listener);
        }
    }

    private void waitFor(CompletableFuture<Boolean> event) {
        waiting.add(Thread.currentThread());
        event.join();
        waiting.remove(Thread.currentThread());
    }

    /** Before each check, all threads have reached a listener that waits, unless the queue is empty. */
    private void pass(long count) {
        for (int check = 0; check < count; check++) {
            if (!isSettled()) {
                await().pollDelay(Duration.ZERO).until(this::isSettled);
            }
            runCheck();
        }
    }

    private boolean isSettled() {
        return (pool.getQueue().isEmpty() || waiting.size() >= pool.getCorePoolSize())
                && waiting.stream().allMatch(thread -> thread.getState() == Thread.State.WAITING);
    }

    private void runCheck() {
        Runnable check = checks.poll();
        if (check != null) {
            check.run();
        }
    }

    @ParameterizedTest
    @CsvSource({"15, 0", "16, 1", "17, 1", "200, 1", "255, 1"})
    void listenerBehindStalledOnesRunsWithinTwoSeconds(int stalled, int lines, CapturedOutput log) {
        CompletableFuture<Boolean> other = new CompletableFuture<>();
        add(stalled, () -> waitFor(end));
        add(1, () -> other.complete(true));

        pass(2_000 / CHECK_MILLIS);

        await().until(other::isDone);
        assertThat(StringUtils.countOccurrencesOf(log.toString(), WARNING)).isEqualTo(lines);
    }

    @Test
    void crowdCausesTheWarningAlthoughOneListenerHasStalledEarlier(CapturedOutput log) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        add(1, () -> waitFor(end));
        add(15, () -> waitFor(answer));
        add(16, () -> waitFor(end));
        pass(2);
        answer.complete(true);
        await().until(() -> pool.getCompletedTaskCount() == 15);

        pass(STALL_CHECKS - 2);

        assertThat(log).containsOnlyOnce(WARNING);
    }

    @Test
    void threadsGrowTo256AndShrinkWhenTheListenersReturn() {
        add(1_000, () -> waitFor(end));

        pass(10 * STALL_CHECKS);
        assertThat(waiting).hasSize(256);

        end.complete(true);
        await().until(() -> pool.getCompletedTaskCount() == 1_000 && pool.getPoolSize() <= 16);
        assertThat(pool.getMaximumPoolSize()).isEqualTo(16);
    }

    @Test
    void listenersThatWaitForLessThanASecondGetNoFurtherThreads(CapturedOutput log) {
        List<CompletableFuture<Boolean>> answers = List.of(new CompletableFuture<>(), new CompletableFuture<>(), end);
        answers.forEach(answer -> add(16, () -> waitFor(answer)));

        for (int round = 0; round < 2; round++) {
            pass(STALL_CHECKS - 1);
            answers.get(round).complete(true);
            int completed = 16 * (round + 1);
            await().until(() -> pool.getCompletedTaskCount() == completed);
        }

        assertThat(pool.getLargestPoolSize()).isEqualTo(16);
        assertThat(log).doesNotContain(WARNING);
    }

    @Test
    void slowListenersBesideACrowdGetFurtherThreadsOnlyUntil16HaveReturned() {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        add(16, () -> waitFor(end));
        add(16, () -> waitFor(answer));
        add(100, () -> waitFor(end));
        pass(STALL_CHECKS + 2);
        assertThat(pool.getMaximumPoolSize()).isEqualTo(48);

        answer.complete(true);
        await().until(() -> pool.getCompletedTaskCount() == 16);
        pass(STALL_CHECKS - 1);

        assertThat(pool.getMaximumPoolSize()).isEqualTo(32);
    }

    @Test
    void listenersThatAlwaysTakeOverASecondGoBackTo16Threads() {
        List<CompletableFuture<Boolean>> answers =
                Stream.generate(CompletableFuture<Boolean>::new).limit(6).toList();
        answers.forEach(answer -> add(16, () -> waitFor(answer)));
        add(100, () -> waitFor(end));
        pass(STALL_CHECKS);
        answers.get(0).complete(true);
        answers.get(1).complete(true);
        await().until(() -> pool.getCompletedTaskCount() == 32 && waiting.size() >= 16);

        for (int round = 2; round < answers.size(); round++) {
            pass(STALL_CHECKS + 8);
            assertThat(pool.getMaximumPoolSize()).isEqualTo(16);
            answers.get(round).complete(true);
            int completed = 16 * (round + 1);
            await().until(() -> pool.getCompletedTaskCount() == completed);
        }
    }

    @Test
    void thousandListenersThatWaitForConnectionsStay16BesideACrowd() throws SQLException {
        HikariDataSource database = dispatch.pool(dispatch.memoryDatabase());
        database.setMaximumPoolSize(1);
        add(200, () -> waitFor(end));
        pass(2 * STALL_CHECKS);
        await().until(() -> waiting.size() == 200);

        Connection ofApplication = database.getConnection();
        add(1_000, () -> {
            try {
                database.getConnection().close();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
        for (int check = 0; check < 2 * STALL_CHECKS; check++) {
            // Up to 16 of the crowd have found a free thread, so they count as stalled only now
            await().pollDelay(Duration.ZERO)
                    .until(() -> database.getHikariPoolMXBean().getThreadsAwaitingConnection()
                            == pool.getMaximumPoolSize() - 200);
            runCheck();
        }

        assertThat(pool.getMaximumPoolSize()).isEqualTo(216);
        ofApplication.close();
        await().until(() -> pool.getCompletedTaskCount() == 1_000);
    }

    @Test
    void listenersInTransactionsGetNoFurtherThreadsButAWarningAfterTenSeconds(CapturedOutput log) {
        add(17, () -> TransactionOperations.withoutTransaction().executeWithoutResult(status -> waitFor(end)));

        pass(LONG_CALL_CHECKS - 1);
        assertThat(log).doesNotContain(WARNING);
        pass(1);

        assertThat(log).containsOnlyOnce(WARNING);
        assertThat(pool.getLargestPoolSize()).isEqualTo(16);
    }

    @Test
    void listenerThatComputesGetsNoFurtherThread() {
        CompletableFuture<Boolean> computing = new CompletableFuture<>();
        add(1, () -> {
            computing.complete(true);
            while (!end.isDone()) {
                Thread.onSpinWait();
            }
        });
        add(16, () -> waitFor(end));
        await().until(() -> computing.isDone() && waiting.size() == 15);

        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            runCheck();
            return waiting.size() == 16;
        });

        assertThat(pool.getMaximumPoolSize()).isLessThan(32);
    }

    @Test
    void listenersThatWaitForASocketAreStalled() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        CompletableFuture<Boolean> other = new CompletableFuture<>();
        try {
            while (sockets.size() < 16) {
                ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                sockets.add(socket);
                add(1, () -> acceptUntilClosed(socket));
            }
            add(1, () -> other.complete(true));

            await().pollInterval(Duration.ofMillis(1)).until(() -> {
                runCheck();
                return other.isDone();
            });
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    private static void acceptUntilClosed(ServerSocket socket) {
        try {
            socket.accept().close();
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void warningRepeatsAfterTenMinutes(CapturedOutput log) {
        add(300, () -> waitFor(end));
        pass(2 * STALL_CHECKS);
        nanos.addAndGet(Duration.ofMinutes(9).toNanos());
        pass(1);
        assertThat(log).containsOnlyOnce(WARNING);

        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        pass(2);

        assertThat(StringUtils.countOccurrencesOf(log.toString(), WARNING)).isEqualTo(2);
    }
}
