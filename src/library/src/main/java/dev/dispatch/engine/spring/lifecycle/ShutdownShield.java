package dev.dispatch.engine.spring.lifecycle;

import dev.dispatch.settings.ProcessShutdown;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Runs the start and the stop of the engine on a thread that Spring's shutdown hook does not interrupt. The caller
 * waits, and gets any exception.
 *
 * <p>The hook interrupts the starting thread each time that thread waits without a timeout, so clearing the flag is not
 * enough. Hazelcast would fail with a stack trace, and abandon its graceful shutdown. A start needs no interrupt,
 * because it polls {@link ProcessShutdown}.
 */
public final class ShutdownShield {
    private ShutdownShield() {}

    /** If the process is stopping, a failure becomes a refusal, which {@code StoppedStartReporter} recognizes. */
    public static void start(Runnable steps) {
        try {
            run("dispatch-start", steps);
        } catch (RuntimeException e) {
            ProcessShutdown.refuseStartIfInProgress();
            throw e;
        }
    }

    /** The starting thread also stops the engine, if a later bean fails to start. */
    public static void stop(Runnable steps) {
        run("dispatch-stop", steps);
    }

    private static void run(String name, Runnable steps) {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Thread thread = new Thread(steps, name);
        thread.setUncaughtExceptionHandler((_, thrown) -> failure.set(thrown));
        thread.start();
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                TimeUnit.MINUTES.timedJoin(thread, 1); // with a timeout, so that the hook waits too
            } catch (InterruptedException e) {
                isInterrupted = true;
                if (!ProcessShutdown.inProgress()) {
                    thread.interrupt();
                }
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        Throwable thrown = failure.get();
        if (thrown != null) {
            ReflectionUtils.rethrowRuntimeException(thrown);
        }
    }
}
