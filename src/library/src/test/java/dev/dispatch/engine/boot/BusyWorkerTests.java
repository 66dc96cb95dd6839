package dev.dispatch.engine.boot;

import static dev.dispatch.engine.boot.CounterApplication.countersOf;
import static dev.dispatch.engine.boot.CounterApplication.transactionsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.boot.CounterApplication.Add;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions hold the whole pool, and change a worker whose receiver waits for a connection. */
@Slow
class BusyWorkerTests {
    private static final int CONNECTIONS = 10;

    @AutoClose
    final CounterApplication.Cluster cluster = new CounterApplication.Cluster();

    @ParameterizedTest
    @ValueSource(strings = {"update", "put"})
    void changeThatLeavesItsWorkerNoConnectionIsRefused(String method) {
        var instance = cluster.start("--dispatch.store.type=none");
        Workers<Integer> counters = countersOf(instance);
        Runnable change = method.equals("put")
                ? () -> counters.put("Counter", 1)
                : () -> counters.update("Counter", count -> count + 1);
        Phaser steps = new Phaser(CONNECTIONS + 1);
        List<CompletableFuture<String>> changes = IntStream.range(0, CONNECTIONS)
                .mapToObj(number -> CompletableFuture.supplyAsync(
                                () -> {
                                    transactionsOf(instance).executeWithoutResult(status -> {
                                        steps.arriveAndAwaitAdvance();
                                        steps.arriveAndAwaitAdvance();
                                        change.run();
                                    });
                                    return "made";
                                },
                                task -> new Thread(task).start())
                        .exceptionally(String::valueOf))
                .toList();
        steps.arriveAndAwaitAdvance();
        counters.send("Counter", new Add(100));
        HikariDataSource pool = instance.getBean(HikariDataSource.class);
        await().until(() -> pool.getHikariPoolMXBean().getThreadsAwaitingConnection() == 1);

        steps.arriveAndAwaitAdvance();

        assertThat(changes.stream().map(CompletableFuture::join).filter(outcome -> !outcome.equals("made")))
                .singleElement()
                .asString()
                .contains("Call outside the transaction");
        assertThat(counters.call("Counter", new Add(0))).isEqualTo(method.equals("put") ? 1 : 109);
    }
}
