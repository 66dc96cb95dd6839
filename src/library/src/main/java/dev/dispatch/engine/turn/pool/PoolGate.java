package dev.dispatch.engine.turn.pool;

import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Admits the turns of all kinds to one connection pool. A turn waits here before its first connection. There are three rules:
 *
 * <ol>
 *   <li>A turn enters while more than a fifth of the pool is free. That fifth is the share of the application.
 *   <li>A slow kind leaves one more connection free, so that it cannot starve a kind with quick queries.
 *   <li>One turn for every four connections may always be inside, so that a busy application cannot stop all turns.
 * </ol>
 *
 * <p>The gate counts the connections in use rather than the turns, because many turns return their connection long before they end. Thread-safe.
 */
public final class PoolGate {
    /** The pool does not announce a free connection, so the first waiting turn of each kind polls. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How long a turn may need from the gate to its connection. Until then, the pool does not count the turn. */
    private static final long ARRIVAL_MILLIS = 2;

    /** The first turns of a kind need longer to arrive, because they load classes and may start the pool. */
    private static final long COLD_ARRIVAL_MILLIS = 3_000;

    /** A kind is slow if it takes the last connection that turns may use, and no connection is free after this time. */
    private static final long QUICK_QUERY_MILLIS = 20;

    /** How long a kind then counts as slow. */
    private static final long SLOW_MILLIS = 5_000;

    /** The queue of one kind at this gate. */
    final class Lane {
        /** Held by the turn that enters next. */
        private final Lock head = new ReentrantLock(true);

        private final AtomicInteger waiting = new AtomicInteger();
        private final String kind;
        private final Set<Thread> turns;
        private long firstEnteredAt;
        private boolean isWarm;
        private int inside;
        private long foundSlowAt;

        private Lane(String kind, Set<Thread> turns) {
            this.kind = kind;
            this.turns = turns;
        }

        ApplicationPool pool() {
            return pool;
        }

        /** How many turns the gate admits even if the pool is full. */
        int guaranteedTurns() {
            return Math.max(1, pool.size().getAsInt() / 4);
        }

        /** How many turns wait in this lane. */
        int waiting() {
            return waiting.get();
        }

        /** Blocks until the calling turn may take a connection. The turn must {@link #leave} when it ends. */
        void enter() throws InterruptedException {
            waiting.incrementAndGet();
            try {
                head.lockInterruptibly();
                try {
                    while (!tryEnter(this)) {
                        LockSupport.parkNanos(POLL_NANOS);
                        if (Thread.interrupted()) {
                            throw new InterruptedException();
                        }
                    }
                } finally {
                    head.unlock();
                }
            } finally {
                waiting.decrementAndGet();
            }
        }

        void leave() {
            release(this);
        }
    }

    final ApplicationPool pool;
    final PoolCallers callers;
    private final InstantSource clock;
    private final List<Lane> lanes = new CopyOnWriteArrayList<>();

    /** The turns of all kinds that have entered, and have not ended yet. */
    private int turnsInside;

    /** The connections in use, plus those that the turns on their way to the pool will take. */
    private int expectedUse;

    // The turn that has entered last
    private Lane lastLane = new Lane("", Set.of());
    private long lastEnteredAt;
    private boolean lastCountsAsQuick;

    public PoolGate(ApplicationPool pool, InstantSource clock) {
        this.pool = pool;
        this.clock = clock;
        this.callers = new PoolCallers(pool, this::hasWaitingTurn, clock);
    }

    /** {@code turns} is a view of the threads that run turns of the kind. */
    Lane newLane(String kind, Set<Thread> turns) {
        Lane lane = new Lane(kind, turns);
        lanes.add(lane);
        return lane;
    }

    /** Whether a turn of this kind waits for a connection, here or inside the pool. */
    private boolean hasWaitingTurn(String kind) {
        return lanes.stream()
                .filter(lane -> lane.kind.equals(kind))
                .anyMatch(lane -> lane.waiting() > 0 || pool.countQueued(lane.turns) > 0);
    }

    /** Admits one turn if the rules allow it, and returns whether they do. */
    synchronized boolean tryEnter(Lane lane) {
        long now = clock.millis();
        int size = pool.size().getAsInt();
        int used = pool.active().getAsInt() + pool.waiting().getAsInt();
        int shareOfTurns = size - Math.max(1, size / 5);
        updateExpectedUse(used, now);
        if (used >= shareOfTurns) {
            detectSlowKind(lane, now);
        }

        // If a kind has more turns inside than the pool has connections, its turns do not keep their connections
        boolean isSlow = Math.abs(now - lane.foundSlowAt) < SLOW_MILLIS && lane.inside <= size;
        boolean hasRoom = expectedUse < Math.max(1, isSlow ? shareOfTurns - 1 : shareOfTurns);
        boolean isGuaranteed = turnsInside < lane.guaranteedTurns();
        if (!hasRoom && !isGuaranteed) {
            return false;
        }

        lane.firstEnteredAt = lane.firstEnteredAt == 0 ? now : lane.firstEnteredAt;
        lane.inside++;
        turnsInside++;
        expectedUse++;
        lastLane = lane;
        lastEnteredAt = now;
        lastCountsAsQuick = !isSlow;
        return true;
    }

    /** Trusts a lower count of the pool only when the last turn has had time to take its connection. */
    private void updateExpectedUse(int used, long now) {
        lastLane.isWarm |= Math.abs(now - lastLane.firstEnteredAt) >= COLD_ARRIVAL_MILLIS;
        if (used >= expectedUse || (lastLane.isWarm && Math.abs(now - lastEnteredAt) >= ARRIVAL_MILLIS)) {
            expectedUse = used;
        }
    }

    private void detectSlowKind(Lane lane, long now) {
        if (lane == lastLane && lastCountsAsQuick && Math.abs(now - lastEnteredAt) > QUICK_QUERY_MILLIS) {
            lane.foundSlowAt = now;
            lastCountsAsQuick = false;
        }
    }

    private synchronized void release(Lane lane) {
        lane.isWarm = true;
        lane.inside--;
        turnsInside--;
        expectedUse--;
    }
}
