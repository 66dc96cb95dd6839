package dev.dispatch.engine.turn;

import dev.dispatch.engine.turn.pool.PoolLimit;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the turns of one kind within its three limits: the number of {@linkplain TurnThreads threads}, the
 * {@linkplain PoolLimit connection pools} and the {@linkplain RateLimit rate}. It tells the {@link TurnLoop} how many
 * more turns fit. Only the thread of the loop calls it.
 */
final class TurnExecutor {
    /** While turns wait for threads that can still be added, the number of threads grows at this interval. */
    private static final long GROW_MILLIS = 2;

    private final WorkerKind<?> kind;
    private final PoolLimit pools;
    private final @Nullable RateLimit<RunningTurn<?>> rate;
    private final TurnThreads threads;

    /** Whether all threads were busy at some time since the last {@link #describeBottleneck}. */
    private boolean hasReachedLimit;

    /** For {@code wakeLoop}, see {@link TurnThreads}. */
    TurnExecutor(
            WorkerKind<?> kind,
            Executor executor,
            PoolLimit pools,
            @Nullable RateLimit<RunningTurn<?>> rate,
            Runnable wakeLoop) {
        this.kind = kind;
        this.pools = pools;
        this.rate = rate;
        this.threads = new TurnThreads(kind.settings().limit(), executor, pools, wakeLoop);
    }

    void submit(List<? extends RunningTurn<?>> turns) {
        if (rate == null) {
            threads.add(turns);
        } else {
            rate.enqueue(turns);
        }
    }

    /** Returns the next turn that has its result; null if there is none. */
    @Nullable
    RunningTurn<?> pollEnded(long now) {
        return threads.pollEnded(now);
    }

    /**
     * Starts the queued turns that the limits now allow. Returns the longest sleep until the next call, in
     * milliseconds.
     */
    long startQueued(RosterLinks links, long now) {
        if (rate != null) {
            threads.add(rate.release());
        }
        pools.adjust(links.turnCount(), now);
        // Nothing wakes the loop when a thread goes on with a queued turn or a pipeline, or when a turn reaches a pool
        boolean mustPoll = threads.hasQueued()
                || (threads.busy() > 0
                        && (kind.isPipelined()
                                || pools.limit() < kind.settings().limit()));
        boolean canGrow = threads.grow(now);
        hasReachedLimit |= threads.busy() >= kind.settings().limit();
        if (canGrow) {
            return GROW_MILLIS;
        }
        return mustPoll ? PoolLimit.ADJUST_MILLIS : Long.MAX_VALUE;
    }

    /** Must be called after all queued turns were cancelled, so that they use up no slots of the rate. */
    void dropCancelled() {
        if (rate != null) {
            rate.clear();
        }
    }

    /** How many more turns the threads and their queue can take, whatever the rate allows. */
    private int room(RosterLinks links) {
        return Math.max(0, pools.limit() + queueCapacity() - links.turnCount());
    }

    /** How many more turns the loop may ask for. */
    int capacity(RosterLinks links) {
        return rate == null
                ? room(links)
                : Math.max(0, Math.min(room(links), rate.capacity() - links.requestedTurns()));
    }

    /** Whether the settings of the kind allow another attempt, even if the back pressure of a pool does not. */
    boolean hasSpareThread(RosterLinks links) {
        return rate == null && links.turnCount() < kind.settings().limit();
    }

    /**
     * The most turns that one exchange may ask for. A request reserves capacity until its answer. So all rosters get
     * equal shares, and a roster that answers late does not delay the others.
     */
    int share(int rosters) {
        return (pools.limit() + queueCapacity()) / Math.max(1, rosters) + 1;
    }

    /** With a rate, no turn may wait for a thread, because the queue could become a burst. */
    private int queueCapacity() {
        return rate == null ? threads.queueCapacity() : 0;
    }

    /**
     * Reserves slots of the rate for the turns that are due by a time. Returns the longest sleep until the next call,
     * in milliseconds.
     */
    long reserveRate(RosterLinks links, long dueBy, boolean takesTurns) {
        return rate == null ? Long.MAX_VALUE : rate.reserve(links.hasDueTurns(dueBy), takesTurns && room(links) > 0);
    }

    /** How many turns may run at once now. */
    int limit() {
        return pools.limit();
    }

    int busyThreads() {
        return threads.busy();
    }

    /** Names the setting that probably delays turns, for the log and the console. Returns null if none is known. */
    @Nullable
    String describeBottleneck() {
        boolean wasAtLimit = hasReachedLimit;
        hasReachedLimit = false;
        String pool = pools.describeBottleneck();
        if (pool != null) {
            return pool;
        }
        String prefix = "dispatch.workers." + kind.name();
        if (wasAtLimit) {
            return "%d run at once; %s.limit can allow more"
                    .formatted(kind.settings().limit(), prefix);
        }
        if (rate != null && rate.isReached()) {
            return "they have reached their rate; %s.rate can allow more".formatted(prefix);
        }
        return kind.settings().awaitStore()
                ? "each waits for the store, as %s.await-store says".formatted(prefix)
                : null;
    }
}
