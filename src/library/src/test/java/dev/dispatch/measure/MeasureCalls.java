package dev.dispatch.measure;

import static dev.dispatch.fixtures.BacklogApplication.DUE;
import static dev.dispatch.fixtures.BacklogApplication.enlist;

import dev.dispatch.fixtures.BacklogApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** Measures how long calls wait behind slow turns, on one instance with default settings. */
public final class MeasureCalls {
    private static final int CUSTOMERS = 8;
    private static final int BACKLOG = 25_000;
    private static final int IMPORTS = 12;
    private static final String IDLE = "idle";

    private MeasureCalls() {}

    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext application = new InstanceBuilder(BacklogApplication.class)
                .apart()
                .run(
                        "--database=" + PostgresqlServer.shared().createDatabase(),
                        "--dispatch.store.type=application",
                        "--logging.level.root=error")) {
            Workers<String> accounts = DispatchExtension.workers(application, "accounts");
            enlist(accounts, CUSTOMERS, IDLE);

            enlist(DispatchExtension.workers(application, "imports"), IMPORTS, DUE);
            MeasurePool.pause(3_000);
            System.out.println("Calls while imports hold the connections: " + call(accounts, IDLE, 0));
            MeasurePool.pause(50_000);
            List<Long> ticks =
                    application.getBean(BacklogApplication.Ticker.class).ticks();
            System.out.println("Longest gap of a recurring job of each second: " + longestGap(ticks));

            enlist(accounts, BACKLOG, DUE);
            MeasurePool.pause(3_000);
            System.out.println("Calls of idle accounts during a backlog: " + call(accounts, IDLE, 0));
            System.out.println("Calls of accounts in the backlog: " + call(accounts, DUE, BACKLOG - CUSTOMERS));
        }
    }

    /** Lets one customer after the other call an account, and returns how long each has waited. */
    private static List<String> call(Workers<String> accounts, String state, int firstNumber) {
        List<CompletableFuture<String>> waits = new ArrayList<>();
        for (int customer = 0; customer < CUSTOMERS; customer++) {
            String name = state + " " + (firstNumber + customer);
            waits.add(CompletableFuture.supplyAsync(() -> timeCall(accounts, name), new SimpleAsyncTaskExecutor()));
            MeasurePool.pause(130);
        }
        return waits.stream().map(CompletableFuture::join).toList();
    }

    private static String timeCall(Workers<String> accounts, String name) {
        long start = System.nanoTime();
        try {
            accounts.call(name, new BacklogApplication.Deposit());
            return millis(System.nanoTime() - start);
        } catch (WorkersUnavailableException e) {
            return e.getMessage() + " after " + millis(System.nanoTime() - start);
        }
    }

    private static String longestGap(List<Long> ticks) {
        return millis(IntStream.range(1, ticks.size())
                .mapToLong(index -> ticks.get(index) - ticks.get(index - 1))
                .max()
                .orElseThrow());
    }

    private static String millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
    }
}
