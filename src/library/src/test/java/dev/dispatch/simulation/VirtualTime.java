package dev.dispatch.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * Runs events one at a time, and jumps over the time between them. An event may block: it then keeps its thread, and
 * another thread runs the next events. Times are in milliseconds.
 */
public final class VirtualTime {
    public static final long START = 1_800_000_000_000L;

    /** Virtual threads switch several times faster. */
    private static final Executor THREADS = Thread::startVirtualThread;

    /** Runs an action, or wakes a blocked thread. */
    private record Event(
            long at,
            long order,
            Runnable action,
            boolean mayBlock,
            @Nullable Semaphore sleeper) implements Comparable<Event> {

        @Override
        public int compareTo(Event other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    private final Queue<Event> events = new PriorityQueue<>();
    private final Set<Semaphore> sleepers = new HashSet<>();
    private final Semaphore ended = new Semaphore(0);
    private volatile boolean isOver;
    private @Nullable Throwable failure;
    private long now = START;
    private long order;
    private boolean isInBriefEvent;

    long now() {
        return now;
    }

    long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(now);
    }

    /** Runs events until the script ends or something fails, and returns the failure. */
    @Nullable
    Throwable run(Runnable script) {
        after(0, () -> {
            script.run();
            isOver = true;
        });
        THREADS.execute(this::dispatch);
        ended.acquireUninterruptibly();
        for (Semaphore sleeper : List.copyOf(sleepers)) { // one at a time, because they share the models
            sleeper.release();
            ended.acquireUninterruptibly();
        }
        return failure;
    }

    /** Ends the run, also from code whose exceptions the product catches. */
    void fail(Throwable cause) {
        if (!isOver) {
            failure = cause;
            isOver = true;
        }
    }

    boolean isOver() {
        return isOver;
    }

    void requireRunning() {
        if (isOver) {
            throw new CancellationException();
        }
    }

    private void dispatch() {
        while (!isOver) {
            Event event = events.remove();
            now = event.at();
            if (event.sleeper() != null) {
                sleepers.remove(event.sleeper());
                event.sleeper().release(); // that thread runs the next events
                return;
            }
            var _ = Thread.interrupted(); // a turn whose process or schedule ended may have left one
            execute(event);
        }
        ended.release();
    }

    private void execute(Event event) {
        isInBriefEvent = !event.mayBlock();
        try {
            event.action().run();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        isInBriefEvent = false;
    }

    /**
     * Like {@link #after}, for an action that never blocks. A waiting thread can run it, which saves two switches of
     * threads.
     */
    void briefly(long millis, Runnable action) {
        if (!isOver) {
            events.add(new Event(now + millis, order++, action, false, null));
        }
    }

    void after(long millis, Runnable action) {
        if (!isOver) {
            events.add(new Event(now + millis, order++, action, true, null));
        }
    }

    /** Checks a condition at an interval, and runs an action when it holds. The action must not block. */
    void when(BooleanSupplier condition, long intervalMillis, Runnable action) {
        if (condition.getAsBoolean()) {
            action.run();
        } else {
            briefly(intervalMillis, () -> when(condition, intervalMillis, action));
        }
    }

    /** Starts something, and blocks until it calls back. */
    void await(Consumer<Runnable> start) {
        requireRunning();
        Assert.state(!isInBriefEvent, "A brief event blocks");
        Semaphore sleeper = new Semaphore(0);
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        var _ = done.thenRun(() -> events.add(new Event(now, order++, () -> {}, true, sleeper)));
        sleepers.add(sleeper);
        start.accept(() -> done.complete(true));
        while (!isOver && !events.element().mayBlock()) {
            now = events.element().at();
            execute(events.remove());
        }
        if (!isOver && sleeper.equals(events.element().sleeper())) {
            now = events.remove().at();
            sleepers.remove(sleeper);
            return;
        }
        THREADS.execute(this::dispatch);
        sleeper.acquireUninterruptibly();
        requireRunning();
    }

    void sleep(long millis) {
        await(wake -> briefly(millis, wake));
    }

    void sleepUntil(BooleanSupplier condition) {
        if (!condition.getAsBoolean()) {
            await(wake -> when(condition, 100, wake));
        }
    }

    /** Sleeps until the time is over or this thread is interrupted. */
    void sleepInterruptibly(long millis) {
        long end = now + millis;
        while (now < end && !Thread.currentThread().isInterrupted()) {
            sleep(Math.min(end - now, 200));
        }
    }
}
