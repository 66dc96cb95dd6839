package dev.dispatch.engine.background;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import org.springframework.scheduling.support.DelegatingErrorHandlingRunnable;
import org.springframework.util.ErrorHandler;

/**
 * One thread that runs tasks at once, later or repeatedly. The thread ends while nothing is scheduled. A failure does
 * not end a repeated task, and a task that comes after the stop is dropped. Thread-safe.
 *
 * <p>This is not a {@code TaskScheduler} of Spring, because OpenTelemetry's agent begins a trace for each run of those.
 */
public final class TaskThread implements Executor {
    private final ScheduledThreadPoolExecutor executor;
    private final ErrorHandler failures;

    public TaskThread(String namePrefix, boolean isDaemon, ErrorHandler failures) {
        ThreadFactory threads =
                Thread.ofPlatform().daemon(isDaemon).name(namePrefix, 1).factory();
        this.executor = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
        this.failures = failures;
        executor.setKeepAliveTime(2, SECONDS);
        executor.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(reporting(task));
    }

    public Future<?> schedule(Runnable task, Duration delay) {
        return executor.schedule(reporting(task), delay.toNanos(), NANOSECONDS);
    }

    /** Runs a task after the first delay, and again after each pause, until its future is cancelled. */
    public Future<?> repeat(Runnable task, Duration firstDelay, Duration pause) {
        return executor.scheduleWithFixedDelay(reporting(task), firstDelay.toNanos(), pause.toNanos(), NANOSECONDS);
    }

    /** Ends the repeated tasks. The other tasks still run, and none is interrupted. Does not wait. */
    public void stop() {
        executor.shutdown();
    }

    /** Interrupts the running task, and cancels all others. Does not wait. */
    public void abort() {
        executor.shutdownNow().forEach(task -> ((Future<?>) task).cancel(true));
    }

    public boolean isStopped() {
        return executor.isShutdown();
    }

    private Runnable reporting(Runnable task) {
        return new DelegatingErrorHandlingRunnable(task, failures);
    }
}
