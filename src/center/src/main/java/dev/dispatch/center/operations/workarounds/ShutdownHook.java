package dev.dispatch.center.operations.workarounds;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Closes the context when the process is told to stop, but only after the start has ended. A start notices the stop,
 * and ends early.
 *
 * <p>This hook replaces that of Spring Boot, which interrupts the starting thread whenever that thread waits. Hazelcast
 * logs such an interrupt as an error, and abandons its graceful shutdown.
 */
final class ShutdownHook {

    /** After this time, a start counts as stuck, and Spring may interrupt it. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    /** As in the hook of Spring Boot. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private volatile boolean isStarting = true;

    /** Runs the application with this hook. */
    void run(SpringApplication application, String... arguments) {
        application.setRegisterShutdownHook(false);
        application.addInitializers(
                context -> Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(context), "shutdown-hook")));
        try {
            application.run(arguments);
        } finally {
            isStarting = false;
        }
    }

    private void stop(ConfigurableApplicationContext context) {
        waitWhile(() -> isStarting, START_TIMEOUT);
        context.close();
        // close() returns early if another thread is closing the context, such as after a request to shut down
        waitWhile(context::isActive, CLOSE_TIMEOUT);
        // The handlers shut down the member of a stuck start, and write the last lines of the log
        ((Runnable) SpringApplication.getShutdownHandlers()).run();
    }

    private static void waitWhile(BooleanSupplier condition, Duration timeout) {
        long start = System.nanoTime();
        while (condition.getAsBoolean() && System.nanoTime() - start < timeout.toNanos()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
