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
import org.jspecify.annotations.Nullable;

/**
 * Admits the turns of all kinds to one connection pool. A turn waits here, in its {@linkplain KindLanes lane}, before
 * its first connection. These are the rules:
 *
 * <ol>
 *   <li>A turn enters while more than a fifth of the pool is free. That fifth is the share of the application.
 *   <li>If there are several lanes, the last connection of the turns' share is reserved for lanes that have short
 *       turns, or no turn inside. So slow turns cannot starve the other lanes.
 *   <li>A lane that has blocked the reserve yields it if a quick lane has waited lately. The length of a turn cannot
 *       show which lane is quick, because a turn may hold its connection throughout, or for one brief query.
 *   <li>A slow turn can take the reserve too, because nobody knows its length beforehand. So a lane with short turns
 *       may borrow one connection of the application, if that leaves the application another one.
 *   <li>One turn for every four connections may always be inside, so that a busy application cannot stop all turns.
 * </ol>
 *
 * <p>The gate counts the connections in use rather than the turns, because many turns return their connection long
 * before they end. Thread-safe.
 */
public final class PoolGate {
    /** The pool does not announce a free connection, so the first waiting turn of each lane polls. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How long a turn may need from the gate to its connection. Until then, the pool does not count the turn. */
    private static final long ARRIVAL_MILLIS = 2;

    /** The first turns of a lane need longer to arrive, because they load classes and may start the pool. */
    private static final long COLD_ARRIVAL_MILLIS = 3_000;

    /** If a lane's next turn waits this long, the lane counts as keeping the reserve. */
    private static final long QUICK_QUERY_MILLIS = 100;

    /** A short turn ends within this time after it has entered. */
    private static final long SHORT_TURN_MILLIS = 1_000;

    /** A lane blocks the reserve if it takes the reserve, and no connection is free after this time. */
    private static final long BLOCKING_MILLIS = 20;

    /** How long the gate remembers that a lane has blocked the reserve, and that a quick lane has waited. */
    private static final long YIELD_MILLIS = 5_000;

    /** A queue of similar turns. The gate guards its mutable fields. */
    final class Lane {
        /** Held by the turn that enters next. */
        private final Lock head = new ReentrantLock(true);

        private final AtomicInteger waiting = new AtomicInteger();
        private final String kind;
        private final Set<Thread> turns;
        private long firstEnteredAt;
        private boolean isWarm;
        private int inside;
        private boolean hasShortTurns;
        private long refusedAt;
        private long blockedReserveAt;

        /** Whether the first of the turns inside took the reserve, and the reserve has come back quickly since. */
        private boolean returnsReserve;

        /** Since when the next turn waits; 0 if the last try succeeded. */
        private long refusedSince;

        private Lane(String kind, Set<Thread> turns, boolean hasShortTurns) {
            this.kind = kind;
            this.turns = turns;
            this.hasShortTurns = hasShortTurns;
        }

        private boolean qualifiesForReserve() {
            return hasShortTurns || returnsReserve;
        }

        private boolean isQuick(int size, long now) {
            // If a lane has more turns inside than the pool has connections, its turns do not keep their connections
            return inside > size || (qualifiesForReserve() && Math.abs(now - blockedReserveAt) >= YIELD_MILLIS);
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

        void leave(long millisInside) {
            release(this, millisInside);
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
    private Lane lastLane = new Lane("", Set.of(), false);
    private long lastEnteredAt;

    /** The lane that has taken the reserve, until the gate knows whether that lane blocks it. */
    private @Nullable Lane reserveHolder;

    private long reserveTakenAt;

    public PoolGate(ApplicationPool pool, InstantSource clock) {
        this.pool = pool;
        this.clock = clock;
        this.callers = new PoolCallers(pool, this::hasWaitingTurn, clock);
    }

    /** How many turns the gate admits even if the pool is full. */
    int guaranteedTurns() {
        return Math.max(1, pool.size().getAsInt() / 4);
    }

    /**
     * Adds a permanent lane.
     *
     * @param turns a view of the threads that run turns of the kind
     * @param hasShortTurns what to assume until a turn has ended
     */
    Lane newLane(String kind, Set<Thread> turns, boolean hasShortTurns) {
        Lane lane = new Lane(kind, turns, hasShortTurns);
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
        int share = Math.max(1, size - Math.max(1, size / 5));
        int reserve = lanes.size() > 1 && share > 1 ? 1 : 0;
        updateExpectedUse(pool.active().getAsInt() + pool.waiting().getAsInt(), now);
        watchReserve(share, now);

        boolean hasRoom = expectedUse < share - reserve;
        if (!hasRoom && turnsInside >= guaranteedTurns() && !mayTakeReserve(lane, share, size, now)) {
            lane.refusedAt = now;
            lane.refusedSince = lane.refusedSince == 0 ? now : lane.refusedSince;
            lane.returnsReserve &= Math.abs(now - lane.refusedSince) < QUICK_QUERY_MILLIS;
            return false;
        }

        if (lane.inside == 0) {
            lane.returnsReserve = !hasRoom;
        }
        lane.refusedSince = 0;
        lane.firstEnteredAt = lane.firstEnteredAt == 0 ? now : lane.firstEnteredAt;
        lane.inside++;
        turnsInside++;
        expectedUse++;
        lastLane = lane;
        lastEnteredAt = now;
        // A cold lane would seem to block the reserve, because the gate still waits for its arrival
        if (expectedUse == share && lane.isWarm) {
            reserveHolder = lane;
            reserveTakenAt = now;
        }
        return true;
    }

    private boolean mayTakeReserve(Lane lane, int share, int size, long now) {
        if (lane.inside > 0) {
            return expectedUse < share
                    && (lane.isQuick(size, now) || (lane.qualifiesForReserve() && !hasQuickLaneWaited(size, now)));
        }
        // The application's connections do not use up the reserve: their threads may wait for this very turn
        int heldByTurns = Math.min(turnsInside, expectedUse);
        int borrowable = lane.hasShortTurns && size - share > 1 ? 1 : 0;
        // A turn may need a second connection. So the last one stays free, unless waiting callers hold all others
        int usable = callers.count() >= size - 1 ? size : size - 1;
        return expectedUse < usable && heldByTurns < share + borrowable;
    }

    private boolean hasQuickLaneWaited(int size, long now) {
        for (Lane lane : lanes) {
            if (Math.abs(now - lane.refusedAt) < YIELD_MILLIS && lane.isQuick(size, now)) {
                return true;
            }
        }
        return false;
    }

    private void watchReserve(int share, long now) {
        if (expectedUse < share) {
            reserveHolder = null;
        } else if (reserveHolder != null && Math.abs(now - reserveTakenAt) > BLOCKING_MILLIS) {
            reserveHolder.blockedReserveAt = now;
            reserveHolder = null;
        }
    }

    /** Trusts a lower count of the pool only when the last turn has had time to take its connection. */
    private void updateExpectedUse(int used, long now) {
        lastLane.isWarm |= Math.abs(now - lastLane.firstEnteredAt) >= COLD_ARRIVAL_MILLIS;
        if (used >= expectedUse || (lastLane.isWarm && Math.abs(now - lastEnteredAt) >= ARRIVAL_MILLIS)) {
            expectedUse = used;
        }
    }

    private synchronized void release(Lane lane, long millisInside) {
        if (expectedUse >= turnsInside) {
            // All turns may have kept their connections, so the one that is free now says nothing about other lanes
            lanes.forEach(each -> each.returnsReserve &= each == lane);
        }
        lane.hasShortTurns = millisInside < SHORT_TURN_MILLIS;
        lane.isWarm = true;
        lane.inside--;
        turnsInside--;
        expectedUse--;
    }
}
