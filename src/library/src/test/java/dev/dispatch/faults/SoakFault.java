package dev.dispatch.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The faults of a {@link Soak}. Each one is a single fault, so no acknowledged call may be lost. */
enum SoakFault {
    KILL,
    STOP,
    FREEZE,
    CUT_OFF,
    CUT_OFF_DATABASE,
    SILENT_DATABASE,
    RESTART_DATABASE;

    private static final int MIN_MILLIS = 2_000;
    private static final int MAX_MILLIS = 45_000;

    /**
     * How long the recovery may take. An instance that loses its database twice in a row stays drained for five
     * minutes.
     */
    Duration patience() {
        return this == CUT_OFF_DATABASE ? Cluster.PATIENCE.plusMinutes(5) : Cluster.PATIENCE;
    }

    /** Returns when the fault is over. The first instance never ends, because a restart would hide its leaks. */
    void inject(Cluster cluster, Random random) throws IOException {
        List<Instance> others = new ArrayList<>(cluster.instances());
        Instance victim = others.remove(random.nextInt(this == KILL || this == STOP ? 1 : 0, others.size()));
        int millis = random.nextInt(MIN_MILLIS, MAX_MILLIS);
        long end = cluster.note("%s for %d ms; the chosen instance is %s".formatted(this, millis, victim)) + millis;
        switch (this) {
            case KILL -> cluster.kill(List.of(victim));
            case STOP -> cluster.stop(List.of(victim));
            case FREEZE -> victim.freeze();
            case CUT_OFF -> cluster.network().cut(List.of(victim.host()), Run.hosts(others));
            case CUT_OFF_DATABASE -> cluster.network().cut(List.of(victim.host()), List.of(cluster.databaseHost()));
            case SILENT_DATABASE -> cluster.network().unplug(cluster.databaseHost());
            case RESTART_DATABASE -> cluster.database().stop();
        }
        Run.holdUntil(end);
        switch (this) {
            case KILL, STOP -> cluster.start(victim.host());
            case FREEZE -> victim.thaw();
            case CUT_OFF, CUT_OFF_DATABASE -> cluster.network().heal();
            case SILENT_DATABASE -> cluster.network().plug(cluster.databaseHost());
            case RESTART_DATABASE -> cluster.database().start();
        }
    }
}
