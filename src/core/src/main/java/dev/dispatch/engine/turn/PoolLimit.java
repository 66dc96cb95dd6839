package dev.dispatch.engine.turn;

import dev.dispatch.engine.pool.ApplicationPool;
import dev.dispatch.engine.pool.PoolGate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the turns of one kind from exhausting the application's connection pools. Before its first connection, a turn waits at the
 * {@link PoolGate}. While turns wait, the limit of the kind is lower, so the others stay in their rosters.
 *
 * <p>The gate sees neither a later connection of a turn nor one that it takes without Spring. If such turns queue up in a pool, the limit
 * drops, too, and recovers slowly.
 *
 * <p>The threads of turns call {@link #run}; only the {@link TurnLoop} calls the rest.
 */
final class PoolLimit {
    static final long ADJUST_MILLIS = 20;

    private static final int INITIAL_LIMIT = 8;

    /** So many turns may wait at a gate, ready for the next free connection; and as many as have just ended, so exchanges are full. */
    private static final int SPARE_TURNS = 2;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A queue in a pool that lasts longer is an overrun. */
    private static final long QUEUE_MILLIS = 100;

    /** For this time after an overrun, the limit grows only by an eighth a second. */
    private static final long CAUTION_MILLIS = 60_000;

    private static final long CAUTIOUS_STEP_MILLIS = 1_000;
    private static final int AVERAGED_ADJUSTMENTS = 8;

    private final Map<PoolGate, PoolGate.Lane> lanes = new LinkedHashMap<>();
    private final Map<RunningTurn<?>, Visit> visits = new ConcurrentHashMap<>();
    private final AtomicInteger ended = new AtomicInteger();
    private final int most;
    private final InstantSource clock;
    private int limit;
    private long adjustedAt;
    private long unqueuedAt;
    private long overrunAt;
    private long grownAt;
    private @Nullable PoolGate obstacle;

    /** The share of the last adjustments in which a pool held turns back. */
    private double pressure;

    /** {@code most} is the limit in the settings. */
    PoolLimit(List<PoolGate> gates, int most, InstantSource clock) {
        gates.forEach(gate -> lanes.put(gate, new PoolGate.Lane()));
        this.most = most;
        this.clock = clock;
        this.limit = gates.isEmpty() ? most : Math.min(most, INITIAL_LIMIT);
    }

    /** See {@link RunningTurn#run}. */
    boolean run(RunningTurn<?> turn) {
        if (lanes.isEmpty()) {
            return turn.run();
        }
        Visit visit = new Visit(turn);
        try {
            visits.put(turn, visit);
            lanes.forEach((gate, lane) -> visit.atEnd.add(gate.pool.beforeFirstUse(() -> visit.enter(gate, lane))));
            return turn.run();
        } finally {
            visits.remove(turn);
            ended.incrementAndGet();
            visit.atEnd.forEach(Runnable::run);
        }
    }

    /** How many turns may run at once now. */
    int limit() {
        return limit;
    }

    /** How long a running turn has waited at gates, which does not count for its timeout. */
    long heldMillis(RunningTurn<?> turn, long now) {
        Visit visit = visits.get(turn);
        return visit == null ? 0 : visit.heldMillis(now);
    }

    /** Expected each {@link #ADJUST_MILLIS} while turns run below the limit of the settings. */
    void adjust(long now) {
        if (lanes.isEmpty() || Math.abs(now - adjustedAt) < ADJUST_MILLIS) {
            return;
        }
        adjustedAt = now;
        int spare = SPARE_TURNS + ended.getAndSet(0);
        PoolGate full = lanes.keySet().stream()
                .filter(gate -> gate.pool.waiting().getAsInt() > gate.guaranteed())
                .findAny()
                .orElse(null);
        int running = 0;
        int held = 0;
        int queued = 0;
        for (Visit visit : visits.values()) {
            PoolGate gate = visit.heldBy;
            running++;
            if (gate != null) {
                held++;
                obstacle = gate;
            } else if (full != null && visit.isQueued()) {
                queued++;
            }
        }
        if (full == null || queued <= full.guaranteed()) {
            unqueuedAt = now;
        }
        if (full != null && Math.abs(now - unqueuedAt) > QUEUE_MILLIS) {
            obstacle = full;
            overrunAt = now;
            grownAt = now;
            limit = Math.min(limit, Math.max(1, (running - held - queued) * 3 / 4));
        } else if (held > 0) {
            limit = Math.min(isCautious(now) ? limit : most, running - held + spare);
        } else if (queued == 0 && 2 * running > limit) {
            grow(running, now);
        }
        boolean isHeldBack = held > 0 || (isCautious(now) && limit < most && 2 * running > limit);
        pressure += ((isHeldBack ? 1 : 0) - pressure) / AVERAGED_ADJUSTMENTS;
    }

    private void grow(int running, long now) {
        if (!isCautious(now)) {
            limit = Math.min(most, 2 * running);
        } else if (Math.abs(now - grownAt) >= CAUTIOUS_STEP_MILLIS) {
            grownAt = now;
            limit = Math.min(most, limit + limit / 8 + 1);
        }
    }

    private boolean isCautious(long now) {
        return Math.abs(now - overrunAt) <= CAUTION_MILLIS;
    }

    /** Names the pool that holds turns back; null if none does. */
    @Nullable
    String obstacle() {
        if (obstacle == null || pressure < 0.5) {
            return null;
        }
        ApplicationPool pool = obstacle.pool;
        return "they share the %d connections of the pool '%s' with the application; %s can allow more"
                .formatted(pool.size().getAsInt(), pool.bean(), pool.setting());
    }

    /** What a running turn has to do with the pools. */
    private final class Visit {
        final RunningTurn<?> turn;
        final Thread thread = Thread.currentThread();
        final List<Runnable> atEnd = new ArrayList<>();
        volatile @Nullable PoolGate heldBy;
        private long heldSince;
        private long heldBefore;

        Visit(RunningTurn<?> turn) {
            this.turn = turn;
        }

        void enter(PoolGate gate, PoolGate.Lane lane) {
            if (ApplicationPool.isInTransaction()) {
                return; // turns that hold a connection of one pool, and wait at the gate of another, could deadlock
            }
            hold(gate);
            try {
                lane.front.lockInterruptibly();
                try {
                    while (!gate.tryEnter(lane)) {
                        LockSupport.parkNanos(POLL_NANOS);
                        if (Thread.interrupted()) {
                            throw new InterruptedException();
                        }
                    }
                    atEnd.add(() -> gate.leave(lane));
                } finally {
                    lane.front.unlock();
                }
            } catch (InterruptedException e) {
                thread.interrupt();
                throw new IllegalStateException("Interrupted while waiting for a connection", e);
            } finally {
                hold(null);
                turn.setHeld(heldMillis(clock.millis()));
            }
        }

        private synchronized void hold(@Nullable PoolGate gate) {
            long now = clock.millis();
            heldBefore = heldMillis(now);
            heldSince = now;
            heldBy = gate;
        }

        synchronized long heldMillis(long now) {
            return heldBefore + (heldBy == null ? 0 : Math.max(0, now - heldSince));
        }

        /** Whether the thread waits the way it does in HikariCP. A stack trace would be exact, but stops all threads. */
        boolean isQueued() {
            Object blocker = LockSupport.getBlocker(thread);
            return blocker != null && blocker.getClass().getName().startsWith(SynchronousQueue.class.getName());
        }
    }
}
