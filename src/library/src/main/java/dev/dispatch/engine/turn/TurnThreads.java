package dev.dispatch.engine.turn;

import dev.dispatch.engine.turn.pool.PoolLimit;
import dev.dispatch.engine.turn.pool.PoolTicket;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The threads that take the turns of one kind, and their queue. Short turns share a few threads, because waking a
 * thread costs more than such a turn. While turns are queued, the number of threads grows up to the limit of the kind.
 * Only the thread of the {@link TurnLoop} calls it.
 */
final class TurnThreads {
    /** Threads are added if turns would stay in the queue for longer than this. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The queue may hold this much work while all threads are busy, so that each exchange can carry more turns. */
    private static final double QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int MAX_QUEUED = 8_000;

    /** A shorter turn probably only computes, so more threads than processors would not help. */
    private static final long COMPUTING_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
    private static final int AVERAGED_TURNS = 64;

    /** With each turn, the average covers this many more turns, up to {@link #AVERAGED_TURNS}. */
    private static final double WINDOW_GROWTH = 0.1;

    private final Queue<RunningTurn<?>> queued = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final Queue<RunningTurn<?>> ended = new ConcurrentLinkedQueue<>();
    private final AtomicInteger busy = new AtomicInteger();

    /** How many of the busy threads have not taken their first turn yet. */
    private final AtomicInteger starting = new AtomicInteger();

    private final ThreadCleaner cleaner = new ThreadCleaner();
    private final int limit;
    private final Executor threads;
    private final PoolLimit pools;
    private final Runnable wakeLoop;
    private double nanosPerTurn = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * Begins small, so the first guess and the slow first turns soon stop counting. Otherwise a new instance would
     * fetch tiny batches for seconds.
     */
    private double averagedTurns = 2;

    private long endedAt;

    /**
     * {@code wakeLoop} is called when a thread has no more turns, and when an attempt ends with an
     * {@linkplain RunningTurn#isUrgent urgent} result.
     */
    TurnThreads(int limit, Executor threads, PoolLimit pools, Runnable wakeLoop) {
        this.pools = pools;
        this.limit = limit;
        this.threads = threads;
        this.wakeLoop = wakeLoop;
    }

    void add(Collection<? extends RunningTurn<?>> turns) {
        queued.addAll(turns);
        queuedCount.addAndGet(turns.size());
        if (busy.get() == 0 && !turns.isEmpty()) {
            start(1);
        }
    }

    /** The next turn that has its result; null if there is none. */
    @Nullable
    RunningTurn<?> pollEnded(long now) {
        RunningTurn<?> turn = ended.poll();
        // A pipeline counts as one turn, because the queue waits for all its messages
        if (turn != null && !turn.result().continues()) {
            turn.control.abandon(); // matters only if an error keeps the link from taking the result
            endedAt = now;
            nanosPerTurn += (turn.attemptNanos() - nanosPerTurn) / averagedTurns;
            averagedTurns = Math.min(AVERAGED_TURNS, averagedTurns + WINDOW_GROWTH);
        }
        return turn;
    }

    /**
     * Gives each long turn a thread. Doubles the number of threads if short turns would wait for long, or if no turn
     * has ended for long. Returns whether turns still wait for threads that can be added.
     */
    boolean grow(long now) {
        int count = queuedCount.get() - starting.get();
        boolean isStalled = TimeUnit.MILLISECONDS.toNanos(Math.abs(now - endedAt)) > MAX_WAIT_NANOS;
        int useful = nanosPerTurn < COMPUTING_NANOS && !isStalled ? Math.min(count, PROCESSORS - busy.get()) : count;
        if (nanosPerTurn > MAX_WAIT_NANOS) {
            start(count);
        } else if (count * nanosPerTurn > MAX_WAIT_NANOS || isStalled) {
            start(Math.min(Math.max(1, busy.get()), useful));
        }
        return busy.get() < limit && queuedCount.get() > starting.get();
    }

    /** How many turns may wait for a thread. */
    int queueCapacity() {
        return (int) Math.min(MAX_QUEUED, QUEUE_NANOS / nanosPerTurn);
    }

    boolean hasQueued() {
        return !queued.isEmpty();
    }

    int busy() {
        return busy.get();
    }

    private void start(int count) {
        for (int i = 0; i < count && busy.get() < limit; i++) {
            threads.execute(this::runQueued);
            busy.incrementAndGet(); // only now: the system may refuse another thread
            starting.incrementAndGet();
        }
    }

    private void runQueued() {
        starting.decrementAndGet();
        RunningTurn<?> turn = null;
        try (PoolTicket ticket = pools.openTicket()) {
            turn = takeQueued();
            while (turn != null) {
                RunningTurn<?> follower = run(turn, ticket);
                turn = follower != null ? follower : takeQueued();
            }
        } finally {
            if (turn != null) {
                turn.control.abandon();
            }
            busy.decrementAndGet();
            wakeLoop.run();
            MDC.clear();
        }
    }

    private @Nullable RunningTurn<?> takeQueued() {
        RunningTurn<?> turn = queued.poll();
        if (turn != null) {
            queuedCount.decrementAndGet();
        }
        return turn;
    }

    /** Runs a turn or a message. Returns the next message of its pipeline; null if there is none. */
    private @Nullable RunningTurn<?> run(RunningTurn<?> turn, @Nullable PoolTicket ticket) {
        cleaner.clear();
        boolean hasResult = turn.run(ticket);
        if (ticket != null) {
            ticket.endTurn();
        }
        if (!hasResult) {
            return null;
        }
        RunningTurn<?> follower = turn.follow();
        ended.add(turn);
        if (follower == null && turn.isUrgent()) { // so one exchange carries the whole pipeline
            wakeLoop.run();
        }
        return follower;
    }
}
