package dev.dispatch.center.simulation;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the product's blocking code in virtual time. Each task has a thread of its own, but only one thread runs at a
 * time: the simulation waits until the task waits or ends. So a run still depends on nothing but its schedule.
 *
 * <p>A task may wait in two ways: for a {@link Future}, and with {@link #sleep}. While its center is frozen it does not
 * wake up, and after a crash it never does.
 */
final class SimulatedThreads {
    private static final long FOREVER = Long.MAX_VALUE;

    private static final ExecutorService THREADS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "simulated");
        thread.setDaemon(true);
        return thread;
    });

    private final Simulation simulation;
    private final Set<Task> waiting = new LinkedHashSet<>();
    private final Semaphore simulationRuns = new Semaphore(0);
    private @Nullable Task current;
    private @Nullable Throwable failure;
    private boolean ended;

    /** Ends a task whose center has crashed, or whose simulation is over. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;

        Killed() {
            super(null, null, false, false);
        }
    }

    private static final class Task {
        final SimulatedCenter center;
        final Semaphore runs = new Semaphore(0);

        /** Counts its waits, so that only the first event that ends a wait counts. */
        int waits;

        Task(SimulatedCenter center) {
            this.center = center;
        }
    }

    /** An answer that a task can wait for, also if it was derived from another one. */
    final class Future<T extends @Nullable Object> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Future<>();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            await(this, unit.toMillis(timeout));
            return super.get(0, unit);
        }

        @Override
        public T join() {
            await(this, FOREVER);
            return super.join();
        }

        @Override
        public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
            if (!isDone()) {
                simulation.after(
                        unit.toMillis(timeout), null, () -> completeExceptionally(new TimeoutException("simulated")));
            }
            return this;
        }
    }

    SimulatedThreads(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Starts a task of a center at once, or after the present event if a task runs. */
    void start(SimulatedCenter center, Runnable code) {
        if (current != null) {
            simulation.after(0, center, () -> start(center, code));
            return;
        }
        Task task = new Task(center);
        THREADS.execute(() -> run(task, code));
        awaitPause(task);
    }

    private void run(Task task, Runnable code) {
        task.runs.acquireUninterruptibly();
        try {
            code.run();
        } catch (Killed end) {
            // as planned
        } catch (Throwable e) {
            failure = e;
        }
        simulationRuns.release();
    }

    /** Lets a task run until it waits or ends. */
    private void awaitPause(Task task) {
        current = task;
        task.runs.release();
        simulationRuns.acquireUninterruptibly();
        current = null;
        Throwable thrown = failure;
        failure = null;
        if (ended || thrown == null) {
            return;
        }
        if (thrown instanceof Error error) {
            throw error;
        }
        throw (RuntimeException) thrown;
    }

    /** Lets virtual time pass for the present task. */
    void sleep(long millis) {
        await(new CompletableFuture<>(), millis);
    }

    private void await(CompletableFuture<?> answer, long millis) {
        if (answer.isDone() || millis <= 0) {
            return;
        }
        Task task = Objects.requireNonNull(current, "only tasks can wait");
        int wait = ++task.waits;
        Runnable wakeUp = () -> {
            if (task.waits == wait && waiting.remove(task)) {
                awaitPause(task);
            }
        };
        var unused = answer.whenComplete((value, error) -> simulation.after(0, task.center, wakeUp));
        if (millis < FOREVER) {
            simulation.after(millis, task.center, wakeUp);
        }
        waiting.add(task);
        simulationRuns.release();
        task.runs.acquireUninterruptibly();
        if (ended || task.center.crashed) {
            throw new Killed();
        }
    }

    /** The number of tasks that are not done. */
    int running() {
        waiting.stream().filter(task -> task.center.crashed).toList().forEach(this::kill);
        return waiting.size();
    }

    private void kill(Task task) {
        waiting.remove(task);
        awaitPause(task);
    }

    /** Ends all tasks. */
    void end() {
        ended = true;
        List.copyOf(waiting).forEach(this::kill);
    }
}
