package dev.dispatch.engine.store.membership;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.springframework.util.ErrorHandler;

/** A daemon thread that repeats a step, and pauses between two steps. Thread-safe. */
final class StepLoop {
    private static final long RETRY_MILLIS = 1_000;

    private final Semaphore wakeUps = new Semaphore(0);
    private final LongSupplier step;
    private final ErrorHandler failures;
    private final Thread thread;
    private volatile boolean isStopped;

    /**
     * Starts nothing yet.
     *
     * @param step returns the pause until its next call, in milliseconds
     * @param afterStop runs in the thread, after the last step
     */
    StepLoop(String name, LongSupplier step, Runnable afterStop, ErrorHandler failures) {
        this.step = step;
        this.failures = failures;
        this.thread = RemoteExecutor.daemon(name, () -> {
            repeat();
            afterStop.run();
        });
    }

    void start() {
        thread.start();
    }

    /** Ends the pause. If a step is running, another one follows it at once. */
    void wake() {
        wakeUps.release();
    }

    /** Lets the running step end, and waits for the thread at most so long. */
    void stop(Duration timeout) {
        isStopped = true;
        wake();
        try {
            TimeUnit.MILLISECONDS.timedJoin(thread, timeout.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void repeat() {
        while (!isStopped) {
            long pause = RETRY_MILLIS;
            try {
                wakeUps.drainPermits();
                pause = step.getAsLong();
            } catch (RuntimeException | Error e) {
                failures.handleError(e);
            }
            try {
                var unused = isStopped || wakeUps.tryAcquire(pause, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
