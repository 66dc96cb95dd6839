package dev.dispatch.engine.turn;

import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The threads that take the turns of one kind. Short turns share a few threads, as a thread costs more than such a turn. While turns wait,
 * the number of threads grows, up to the limit of the kind. Only the {@link TurnLoop} calls it.
 */
final class TurnThreads {
    /** If turns would wait longer, there are more threads. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** With all threads taken, turns may wait for so long, so that an exchange carries more of them. */
    private static final double QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int MAX_QUEUED = 2_000;
    private static final int AVERAGED_TURNS = 64;

    private final Queue<RunningTurn<?>> waiting = new LinkedBlockingQueue<>(); // knows its size
    private final Queue<RunningTurn<?>> ended = new ConcurrentLinkedQueue<>();
    private final AtomicInteger busy = new AtomicInteger();

    /** Those of the busy threads that have not taken their first turn yet. */
    private final AtomicInteger starting = new AtomicInteger();

    private final ThreadContext context = new ThreadContext();
    private final int limit;
    private final Executor threads;
    private final PoolLimit pools;
    private final Runnable idle;
    private double nanosPerTurn = TimeUnit.MILLISECONDS.toNanos(100);
    private long endedAt;

    /** {@code idle} is called when a thread has no more turns. */
    TurnThreads(int limit, Executor threads, PoolLimit pools, Runnable idle) {
        this.pools = pools;
        this.limit = limit;
        this.threads = threads;
        this.idle = idle;
    }

    void add(Collection<? extends RunningTurn<?>> turns) {
        waiting.addAll(turns);
        if (busy.get() == 0 && !turns.isEmpty()) {
            start(1);
        }
    }

    /** The next turn that has its result; null if there is none. */
    @Nullable
    RunningTurn<?> takeEnded(long now) {
        RunningTurn<?> turn = ended.poll();
        if (turn != null) {
            endedAt = now;
            nanosPerTurn += (turn.nanos() - nanosPerTurn) / AVERAGED_TURNS;
        }
        return turn;
    }

    /**
     * Gives each long turn a thread, and doubles the number of threads if short turns would wait for long. Returns whether turns still wait
     * for threads that can be added.
     */
    boolean grow(long now) {
        int count = waiting.size() - starting.get();
        if (nanosPerTurn > MAX_WAIT_NANOS) {
            start(count);
        } else if (count * nanosPerTurn > MAX_WAIT_NANOS
                || TimeUnit.MILLISECONDS.toNanos(Math.abs(now - endedAt)) > MAX_WAIT_NANOS) {
            start(Math.min(Math.max(1, busy.get()), count));
        }
        return busy.get() < limit && waiting.size() > starting.get();
    }

    /** How many turns may wait for a thread. */
    int queueLength() {
        return (int) Math.min(MAX_QUEUED, QUEUE_NANOS / nanosPerTurn);
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    int busy() {
        return busy.get();
    }

    private void start(int count) {
        for (int i = 0; i < count && busy.get() < limit; i++) {
            threads.execute(this::work);
            busy.incrementAndGet(); // only now: the system may refuse another thread
            starting.incrementAndGet();
        }
    }

    private void work() {
        starting.decrementAndGet();
        RunningTurn<?> turn = null;
        try {
            for (turn = waiting.poll(); turn != null; turn = waiting.poll()) {
                context.clear();
                if (pools.run(turn)) {
                    ended.add(turn);
                }
            }
        } finally {
            if (turn != null) {
                turn.abandon();
            }
            busy.decrementAndGet();
            idle.run();
        }
    }
}
