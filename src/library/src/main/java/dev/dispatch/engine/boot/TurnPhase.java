package dev.dispatch.engine.boot;

import org.springframework.context.SmartLifecycle;

/**
 * Ends the turns right after the web server, while the executors that turns may use still work. The rest of the
 * {@link WorkerEngine} stops later, because tasks of those executors may make calls. The turns also end while Spring
 * pauses the cached context of a test.
 */
record TurnPhase(WorkerEngine engine) implements SmartLifecycle {
    @Override
    public void start() {
        engine.startTurnsWhenReady();
    }

    @Override
    public void stop() {
        ShutdownShield.stop(engine::endTurns);
    }

    @Override
    public boolean isRunning() {
        return engine.mayTakeTurns();
    }

    /** A paused member of a cluster would stall its share of the workers. */
    @Override
    public boolean isPauseable() {
        return engine.isIsolated();
    }

    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 4_096;
    }
}
