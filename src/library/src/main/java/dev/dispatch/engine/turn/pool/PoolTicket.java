package dev.dispatch.engine.turn.pool;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Leads one turn through the {@linkplain PoolGate gates} of the pools that it uses, and measures how long it waits there. The thread of the turn
 * opens and closes the ticket. Any thread may ask for the time.
 */
public final class PoolTicket implements AutoCloseable {
    private final InstantSource clock;
    private final List<Runnable> onClose = new ArrayList<>();
    private boolean isWaiting;
    private long waitingSince;
    private long earlierWaitMillis;

    PoolTicket(List<PoolGate.Lane> lanes, InstantSource clock, Runnable closed) {
        this.clock = clock;
        onClose.add(closed);
        for (PoolGate.Lane lane : lanes) {
            onClose.add(lane.pool().beforeFirstUse(() -> enter(lane)));
        }
    }

    private void enter(PoolGate.Lane lane) {
        if (ApplicationPool.isInTransaction()) {
            return; // turns that hold a connection of one pool, and wait at the gate of another, could deadlock
        }
        setWaiting(true);
        try {
            lane.enter();
            onClose.add(lane::leave);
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

    @Override
    public void close() {
        onClose.forEach(Runnable::run);
    }
}
