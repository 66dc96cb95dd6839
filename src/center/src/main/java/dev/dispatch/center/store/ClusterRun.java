package dev.dispatch.center.store;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.NoDataMemberInClusterException;
import dev.dispatch.center.replay.Kind;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.store.StoreException;
import dev.dispatch.engine.store.StoreTable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * The present {@link Run} of the cluster. While it lasts, each center reports in the store that the cluster is alive, and the oldest one
 * deletes heroes that ended long ago. Not thread-safe.
 */
@Component
class ClusterRun {
    /** The map with the number of the present run. */
    static final String MAP = "runs";

    private static final String PRESENT = "current";

    private static final Duration CLEANUP_INTERVAL = Duration.ofMinutes(1);

    /** Bounds the store: of 100,000 mortals, some 900 end each second. */
    private static final int MAX_ENDED = 1_000_000;

    private final IMap<String, Integer> numbers;
    private final Rosters rosters;
    private final Instances centers;
    private final Kind<?> kind;
    private final InstantSource clock;
    private final CenterProperties.Store settings;
    private final HeroDatabase database;

    private @Nullable Run run;

    /** All runs that the store had at the last heartbeat. */
    private List<Run> known = List.of();

    private boolean announced;

    private long cleanedAt = nanoTime();

    ClusterRun(
            HazelcastInstance hazelcast,
            Rosters rosters,
            Instances centers,
            Kind<?> kind,
            InstantSource clusterClock,
            CenterProperties properties,
            HeroDatabase database) {
        this.numbers = hazelcast.getMap(MAP);
        this.rosters = rosters;
        this.centers = centers;
        this.kind = kind;
        this.clock = clusterClock;
        this.settings = properties.store();
        this.database = database;
    }

    /** A simulation has a time of its own. */
    long nanoTime() {
        return System.nanoTime();
    }

    /**
     * The present run: that of the other centers, or a new one after a cold start.
     *
     * @throws StoreException permanent if the store belongs to another cluster, has other rules, or is damaged
     */
    Run open() {
        if (run != null) {
            return run;
        }
        database.migrate();
        // After a long outage of the store, its last sign of life is old although the cluster is up
        Integer present = numberAtOtherCenters();
        boolean resume = settings.afterOutage() == CenterProperties.AfterOutage.RESUME;
        run = present != null
                ? join(present)
                : database.runs().open(clock::millis, kind, rosters.all().size(), resume, settings.acceptRules());
        return run;
    }

    private Run join(int number) {
        return database.runs().all().stream()
                .filter(run -> run.number() == number)
                .findFirst()
                .orElseThrow(() -> new StoreException(
                        "%s is not the store of the running cluster; set DISPATCH_STORE_FILE or DISPATCH_STORE_URL to that of its centers"
                                .formatted(database.place),
                        true));
    }

    /** Null if no other center has loaded heroes. */
    private @Nullable Integer numberAtOtherCenters() {
        try {
            return numbers.get(PRESENT);
        } catch (NoDataMemberInClusterException e) {
            return null;
        }
    }

    int number() {
        return open().number();
    }

    /** Whether this center can leave without losing heroes: no center has loaded any, or an older one stays. */
    boolean canLeave() {
        return numberAtOtherCenters() == null || !isOldest();
    }

    /** Whether this is the oldest of the centers that stay, or of all if none stays. */
    boolean isOldest() {
        List<Instance> all = centers.all();
        return all.stream()
                .filter(center -> center.state() == Instance.State.ACTIVE)
                .findFirst()
                .or(() -> all.stream().findFirst())
                .filter(Instance::self)
                .isPresent();
    }

    /** Tells centers that start later which run they join. Possible only with rosters: a map needs a data member. */
    void announce(boolean hasRosters) {
        if (!hasRosters) {
            announced = false; // the number is gone if all active centers are lost meanwhile
        } else if (!announced) {
            numbers.set(PRESENT, number());
            announced = true;
        }
    }

    /**
     * Reports in the store that the cluster is alive. If this center was frozen while the others stopped and started
     * again, it continues in their run. If the tables or the run are gone, it creates them again.
     */
    void heartbeat() {
        Run present = open();
        long time = nanoTime();

        database.migrate();
        List<Run> all = database.runs().all();
        if (all.stream().noneMatch(present::isSame)) {
            restore(all);
            all = database.runs().all();
        }
        known = all;
        Run latest = all.get(all.size() - 1);
        if (latest.number() > present.number()) {
            run = latest;
            announced = false;
        }
        if (centers.areEnough()) {
            database.runs().alive(number(), clock.millis());
        }
        // Before the announcement, this may still be a lite member, which cannot know the states of the others
        if (announced && isOldest() && time - cleanedAt >= CLEANUP_INTERVAL.toNanos()) {
            long now = clock.millis();
            database.deleteEnded(now - settings.retention().toMillis(), MAX_ENDED, now - StoreTable.ENDS_MILLIS);
            cleanedAt = time;
        }
    }

    /** Adds the runs that are missing, but only to an empty store or an older copy of the present one. */
    private void restore(List<Run> found) {
        if (known.isEmpty() || !found.stream().allMatch(each -> known.stream().anyMatch(each::isSame))) {
            throw new StoreException(
                    "%s is not the store of the running cluster; restore that one, or stop all centers and start them again"
                            .formatted(database.place),
                    false);
        }
        database.runs().restore(known);
    }
}
