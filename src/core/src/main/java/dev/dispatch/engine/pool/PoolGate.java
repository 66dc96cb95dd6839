package dev.dispatch.engine.pool;

import java.time.InstantSource;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Decides when a turn may take its first connection of a pool, for all kinds. A turn enters while more than a fifth of the pool is free.
 * A few turns may always be inside, so an application that exhausts its pool does not stop them. Thread-safe.
 */
public final class PoolGate {
    /** A turn needs up to this time from the gate to its connection. Until then, the pool does not count it. */
    private static final long ARRIVAL_MILLIS = 2;

    /** The same until a turn of the kind has ended, as the first ones load classes and may start the pool. */
    private static final long FIRST_ARRIVAL_MILLIS = 3_000;

    /** A kind that keeps the last connection for longer is slow, and leaves it to other kinds for a while. */
    private static final long BRIEF_MILLIS = 20;

    private static final long SLOW_MILLIS = 5_000;

    /** The turns of one kind at this gate. */
    public static final class Lane {
        /** Held by the turn that enters next. */
        public final Lock front = new ReentrantLock(true);

        private long firstEnteredAt;
        private boolean isWarm;
        private int inside;
        private long slowAt;
    }

    public final ApplicationPool pool;
    private final InstantSource clock;
    private int inside;

    /** What the pool will count when the turns that have just entered have arrived. */
    private int expected;

    /** The lane of the turn that has entered last, whether it could take the last connection, and when. */
    private Lane last = new Lane();

    private boolean mayBeBrief;
    private long enteredAt;

    public PoolGate(ApplicationPool pool, InstantSource clock) {
        this.pool = pool;
        this.clock = clock;
    }

    /** How many turns may be inside even if the pool is full. */
    public int guaranteed() {
        return Math.max(1, pool.size().getAsInt() / 4);
    }

    /** Returns whether a turn has entered; it must then {@link #leave} when it ends. */
    public synchronized boolean tryEnter(Lane lane) {
        long now = clock.millis();
        int size = pool.size().getAsInt();
        int most = size - Math.max(1, size / 5);
        int used = pool.active().getAsInt() + pool.waiting().getAsInt();
        long sinceLast = Math.abs(now - enteredAt);
        last.isWarm |= Math.abs(now - last.firstEnteredAt) >= FIRST_ARRIVAL_MILLIS;
        if (used >= expected || (last.isWarm && sinceLast >= ARRIVAL_MILLIS)) {
            expected = used;
        }
        if (lane == last && mayBeBrief && used >= most && sinceLast > BRIEF_MILLIS) {
            lane.slowAt = now;
            mayBeBrief = false;
        }
        // With more turns inside than connections, a kind cannot be keeping them
        boolean isSlow = Math.abs(now - lane.slowAt) < SLOW_MILLIS && lane.inside <= size;
        if (expected >= Math.max(1, isSlow ? most - 1 : most) && inside >= guaranteed()) {
            return false;
        }
        lane.firstEnteredAt = lane.firstEnteredAt == 0 ? now : lane.firstEnteredAt;
        enteredAt = now;
        last = lane;
        mayBeBrief = !isSlow;
        expected++;
        inside++;
        lane.inside++;
        return true;
    }

    public synchronized void leave(Lane lane) {
        lane.isWarm = true;
        lane.inside--;
        inside--;
        expected--;
    }
}
