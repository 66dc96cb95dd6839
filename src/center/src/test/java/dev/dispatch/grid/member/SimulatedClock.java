package dev.dispatch.grid.member;

import java.time.Duration;
import java.util.function.LongSupplier;

/** The cluster's clock of one center, for the simulator. */
public final class SimulatedClock {
    private final ClusterClock clock;

    public SimulatedClock(LongSupplier clusterTime, LongSupplier nanoTime) {
        clock = new ClusterClock(clusterTime, nanoTime, Duration.ofSeconds(5));
    }

    public long millis() {
        return clock.millis();
    }
}
