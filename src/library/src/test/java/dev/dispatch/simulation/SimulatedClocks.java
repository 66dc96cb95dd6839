package dev.dispatch.simulation;

import java.util.Map;
import java.util.TreeMap;

/** How far {@link Fault#WRONG_CLOCKS} has moved the wall clocks of the hosts and of the database. */
final class SimulatedClocks {
    static final int DATABASE = -1;
    private static final int MAX_ERROR_MILLIS = 3 * 3_600_000;

    private final WorkerSimulation world;
    private final Map<Integer, Integer> errors = new TreeMap<>();

    SimulatedClocks(WorkerSimulation world) {
        this.world = world;
    }

    long error(int host) {
        return errors.getOrDefault(host, 0);
    }

    boolean haveStepped() {
        return !errors.isEmpty();
    }

    /**
     * Steps all clocks, so that they are hours apart. In the end none may be behind, because the checks wait for turns
     * that are truly due.
     */
    void step(boolean mayBeBehind) {
        errors.put(DATABASE, 0);
        world.instances.forEach(instance -> errors.put(instance.host, 0));
        errors.replaceAll(
                (host, before) -> world.random.nextInt(mayBeBehind ? -MAX_ERROR_MILLIS : 0, MAX_ERROR_MILLIS));
        world.log("the clocks are off by %s", errors);
    }
}
