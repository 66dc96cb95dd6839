package dev.dispatch.engine.turn.pool;

import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The back pressure of the {@linkplain PoolGate gates} on one kind. While turns wait at a gate, the kind begins only a few more turns than have
 * passed. The others stay in their rosters, where they need no thread and can still be paused. If the kind reaches its limit
 * and no turn waits, the limit doubles, up to the ceiling of the {@link PoolBackoff}.
 *
 * <p>The threads of turns call {@link #openTicket}. Only the loop of the kind calls the other methods.
 */
public final class PoolLimit {
    /** How often {@link #adjust} must be called while turns run and the limit is below its maximum. */
    public static final long ADJUST_MILLIS = 20;

    private static final int INITIAL_LIMIT = 8;

    /** How many turns may wait at a gate, ready for the next free connection. */
    private static final int SPARE_TURNS = 2;

    private static final int AVERAGED_ADJUSTMENTS = 8;

    private final List<PoolGate.Lane> lanes;
    private final int maximum;
    private final InstantSource clock;
    private final PoolBackoff backoff;
    private final Set<Thread> running = ConcurrentHashMap.newKeySet();
    private final AtomicInteger endedSinceAdjustment = new AtomicInteger();
    private int limit;
    private long adjustedAt;

    /** The pool that has last delayed turns. */
    private @Nullable ApplicationPool bottleneck;

    /** The share of the recent adjustments in which a pool delayed turns, as a moving average. */
    private double delayedShare;

    /** {@code maximum} is the {@code limit} in the settings of the kind. */
    public PoolLimit(String kind, List<PoolGate> gates, int maximum, InstantSource clock) {
        this.lanes = gates.stream().map(gate -> gate.newLane(kind, running)).toList();
        this.maximum = maximum;
        this.clock = clock;
        this.backoff = new PoolBackoff(maximum);
        this.limit = gates.isEmpty() ? maximum : Math.min(maximum, INITIAL_LIMIT);
    }

    /** Makes the calling thread wait at the gates until it closes the ticket. Returns null if the application has no pool. */
    public @Nullable PoolTicket openTicket() {
        if (lanes.isEmpty()) {
            return null;
        }
        PoolTicket ticket = new PoolTicket(
                lanes, clock, endedSinceAdjustment::incrementAndGet, () -> running.remove(Thread.currentThread()));
        running.add(Thread.currentThread());
        return ticket;
    }

    /** How many turns may run at once now. */
    public int limit() {
        return limit;
    }

    /**
     * Adapts the limit to the queues at the gates and inside the pools.
     *
     * @param openTurns how many turns the kind has fetched or requested, and has not ended yet
     */
    public void adjust(int openTurns, long now) {
        if (lanes.isEmpty() || Math.abs(now - adjustedAt) < ADJUST_MILLIS) {
            return;
        }
        adjustedAt = now;
        int waiting = 0;
        for (PoolGate.Lane lane : lanes) {
            waiting += lane.waiting();
        }
        int passed = Math.max(0, running.size() - waiting);
        int ended = endedSinceAdjustment.getAndSet(0);
        // About as many turns will end before the next adjustment, and their successors should be ready
        int spare = SPARE_TURNS + ended;
        updateBackoff(passed, now);
        // Short turns rarely run at this moment, but they use up the limit while they travel to and from their rosters
        int grown = Math.max(2 * passed, openTurns + ended >= limit ? limit + ended : limit);
        limit = Math.min(backoff.ceiling(), waiting > 0 ? passed + spare : grown);

        for (PoolGate.Lane lane : lanes) {
            bottleneck = lane.waiting() > 0 ? lane.pool() : bottleneck;
        }
        boolean isDelayed = waiting > 0 || backoff.ceiling() < Math.min(maximum, 2 * passed);
        delayedShare += ((isDelayed ? 1 : 0) - delayedShare) / AVERAGED_ADJUSTMENTS;
    }

    private void updateBackoff(int passed, long now) {
        for (PoolGate.Lane lane : lanes) {
            int queued = lane.pool().countQueued(running);
            if (queued > lane.guaranteedTurns()) {
                bottleneck = lane.pool();
                backoff.onCongestion(passed - queued, now);
                return;
            }
        }
        backoff.onNoCongestion(now);
    }

    /** Names the pool that delays turns, and the remedy, for the log. Returns null if no pool does. */
    public @Nullable String describeBottleneck() {
        if (bottleneck == null || delayedShare < 0.5) {
            return null;
        }
        return "they share the %d connections of the pool '%s' with the application; %s can allow more"
                .formatted(bottleneck.size().getAsInt(), bottleneck.bean(), bottleneck.sizeSetting());
    }
}
