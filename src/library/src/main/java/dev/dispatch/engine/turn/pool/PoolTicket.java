package dev.dispatch.engine.turn.pool;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Leads the turns of one thread through the {@linkplain PoolGate gates} of the pools that they use, and measures how long the present turn waits
 * there. That thread opens and closes the ticket. Any thread may ask for the time.
 */
public final class PoolTicket implements AutoCloseable {
    private final List<PoolGate.Lane> lanes;
    private final InstantSource clock;
    private final Runnable onEndedTurn;
    private final Runnable onClose;
    private final List<Runnable> releases = new ArrayList<>();
    private boolean hasUsedPool;
    private boolean isWaiting;
    private long waitingSince;
    private long earlierWaitMillis;

    PoolTicket(List<PoolGate.Lane> lanes, InstantSource clock, Runnable onEndedTurn, Runnable onClose) {
        this.lanes = lanes;
        this.clock = clock;
        this.onEndedTurn = onEndedTurn;
        this.onClose = onClose;
        watchPools();
    }

    private void watchPools() {
        for (PoolGate.Lane lane : lanes) {
            releases.add(lane.pool().beforeFirstUse(() -> enter(lane)));
        }
    }

    private void enter(PoolGate.Lane lane) {
        hasUsedPool = true;
        if (ApplicationPool.isInTransaction()) {
            return; // turns that hold a connection of one pool, and wait at the gate of another, could deadlock
        }
        setWaiting(true);
        try {
            lane.enter();
            releases.add(lane::leave);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for a connection", e);
        } finally {
            setWaiting(false);
        }
    }

    private synchronized void setWaiting(boolean waiting) {
        earlierWaitMillis = waitedMillis();
        waitingSince = clock.millis();
        isWaiting = waiting;
    }

    /** How long the turn has waited at gates so far. */
    public synchronized long waitedMillis() {
        return earlierWaitMillis + (isWaiting ? Math.max(0, clock.millis() - waitingSince) : 0);
    }

    /** Leaves the gates, and prepares for the next turn. After a turn that has used no pool, the hooks are still in place. */
    public void endTurn() {
        onEndedTurn.run();
        if (hasUsedPool) {
            release();
            watchPools();
        }
    }

    private synchronized void release() {
        releases.forEach(Runnable::run);
        releases.clear();
        hasUsedPool = false;
        earlierWaitMillis = 0;
    }

    @Override
    public void close() {
        onClose.run();
        release();
    }
}
