package dev.dispatch.engine.turn;

import dev.dispatch.grid.member.transport.BatchScope;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.springframework.util.ErrorHandler;

/** A thread that repeats one step, and sleeps in between until the next step is due or another thread wakes it. Thread-safe. */
final class EventLoop implements Executor {
    private static final long PAUSE_AFTER_ERROR_MILLIS = 20;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private Runnable wakeUp = this::unpark;
    private volatile boolean isWoken;
    private volatile boolean isStopped;

    /** {@code step} must call {@link #runTasks}, and returns how long the thread may sleep, in milliseconds. */
    EventLoop(String name, LongSupplier step, ErrorHandler errors) {
        thread = new Thread(() -> repeat(step, errors), name);
    }

    void start() {
        thread.start();
    }

    /** Lets a simulator replace the thread. The simulator must run a step soon after each call of {@code stepSoon}. */
    void simulate(Runnable stepSoon) {
        wakeUp = stepSoon;
    }

    void stop() {
        isStopped = true;
        unpark();
    }

    /** Queues a task for the next step, and wakes the thread. */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    void wake() {
        wakeUp.run();
    }

    /** Runs the queued tasks. Only the step calls this method. */
    void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private void unpark() {
        isWoken = true;
        LockSupport.unpark(thread);
    }

    private void repeat(LongSupplier step, ErrorHandler errors) {
        while (!isStopped) {
            long pause = PAUSE_AFTER_ERROR_MILLIS;
            isWoken = false;
            try {
                pause = BatchScope.call(step::getAsLong);
            } catch (RuntimeException | Error e) {
                errors.handleError(e);
            }
            if (!isWoken) { // a lock within the step may have consumed the unpark
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
            }
        }
    }
}
