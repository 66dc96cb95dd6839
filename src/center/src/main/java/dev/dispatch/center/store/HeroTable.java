package dev.dispatch.center.store;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.NoDataMemberInClusterException;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.settings.CountFormat;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.registry.HeroEvent;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.store.StoreTable;
import dev.dispatch.grid.store.StoreTable.Row;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/**
 * The heroes as the {@link WriteBehindLoop} sees them, and the present {@link Run} of the cluster. While that run
 * lasts, each center reports in the store that the cluster is alive, and the oldest one deletes heroes that ended long
 * ago.
 */
@Component
class HeroTable implements StoreTable {
    /** The map with the number of the present run. */
    static final String MAP = "runs";

    private static final String PRESENT = "current";

    private static final long CLEANUP_MILLIS = 60_000;

    /** Bounds the store: of 100,000 mortals, some 900 end each second. */
    private static final int MAX_ENDED = 1_000_000;

    /** Heroes are saved again after the time of so many turns. A cold start replays the turns since then. */
    private static final int TURNS_BETWEEN_REFRESHES = 1_000;

    /** The most threads that load rosters. Each needs a connection. */
    private static final int MAX_LOADERS = 4;

    private static final Logger log = LoggerFactory.getLogger(HeroTable.class);

    private final IMap<String, Integer> numbers;
    private final Rosters rosters;
    private final Instances centers;
    private final HeroDatabase database;
    private final TurnRules rules;
    private final InstantSource clock;
    private final CenterProperties.Store settings;
    private final boolean resumes;
    private final ApplicationEventPublisher events;

    /** Null during a cold start, until the first center is about to load heroes. */
    private @Nullable Run run;

    /** All runs that the store had at the last heartbeat. */
    private List<Run> known = List.of();

    private boolean announced;
    private long cleanedAt;
    private long refreshedAt;

    /** Receives the reason if the store refuses this center. */
    volatile Consumer<String> onRefusal = reason -> {};

    HeroTable(
            HazelcastInstance hazelcast,
            Rosters rosters,
            Instances centers,
            HeroDatabase database,
            TurnRules rules,
            InstantSource clusterClock,
            CenterProperties properties,
            ApplicationEventPublisher events) {
        this.numbers = hazelcast.getMap(MAP);
        this.rosters = rosters;
        this.centers = centers;
        this.database = database;
        this.rules = rules;
        this.clock = clusterClock;
        this.settings = properties.store();
        this.resumes = settings.afterOutage() == CenterProperties.AfterOutage.RESUME;
        this.events = events;
        this.cleanedAt = clusterClock.millis();
        this.refreshedAt = cleanedAt;
    }

    @Override
    public Database database() {
        return database.database();
    }

    /** Joins the run of the other centers. In a cold start, it only checks that the store accepts this center. */
    @Override
    public void open() {
        if (run == null) {
            reportingRefusal(() -> {
                database.migrate();
                if (!joinOtherCenters()) {
                    database.runs().awaitEndOfOtherProtocol(clock::millis);
                    database.runs().check(rules, rosters.all().size(), settings.acceptRules());
                }
            });
        }
    }

    /**
     * Begins the run at its first use, which ends the outage. So the heroes do not catch up the time of a slow start.
     */
    private Run run() {
        if (run == null) {
            reportingRefusal(() -> {
                if (!joinOtherCenters()) {
                    run = database.runs()
                            .open(clock::millis, rules, rosters.all().size(), resumes, settings.acceptRules());
                }
            });
            known = database.runs().all();
        }
        return Objects.requireNonNull(run);
    }

    private void reportingRefusal(Runnable step) {
        try {
            step.run();
        } catch (StoreException e) {
            if (e.isPermanent()) {
                onRefusal.accept(String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    /**
     * Asks the centers, because after a long outage of the store, its last heartbeat is old although the cluster is up.
     */
    private boolean joinOtherCenters() {
        Integer present = numberAtOtherCenters();
        if (present != null) {
            run = join(present);
        }
        return present != null;
    }

    private Run join(int number) {
        return database.runs().all().stream()
                .filter(run -> run.number() == number)
                .findFirst()
                .orElseThrow(() -> new StoreException(
                        "%s is not the store of the running cluster; set DISPATCH_STORE_FILE or DISPATCH_STORE_URL to that of its centers"
                                .formatted(database().place),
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

    /** Whether this center can leave without losing heroes: no center has loaded any, or an older one stays. */
    boolean canLeave() {
        return numberAtOtherCenters() == null || !isOldest();
    }

    /** Whether this is the oldest of the centers that stay, or of all if none stays. */
    private boolean isOldest() {
        List<Instance> all = centers.all();
        return all.stream()
                .filter(center -> center.state() == Instance.State.ACTIVE)
                .findFirst()
                .or(() -> all.stream().findFirst())
                .filter(Instance::self)
                .isPresent();
    }

    /** Tells centers that start later which run they join. Possible only with rosters: a map needs a data member. */
    private void publishRunNumber() {
        if (!announced) {
            numbers.set(PRESENT, run().number());
            announced = true;
        }
    }

    /**
     * Reports in the store that the cluster is alive. If this center was frozen while the others stopped and started
     * again, it continues in their run. If the tables or the run are gone, it creates them again.
     */
    private void heartbeat() {
        database.migrate();
        Run present = run();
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
        if (centers.gate().hasEnoughInstances()) {
            database.runs().recordHeartbeat(run().number(), clock.millis());
        }
    }

    /** Adds the runs that are missing, but only to an empty store or an older copy of the present one. */
    private void restore(List<Run> found) {
        if (known.isEmpty() || !found.stream().allMatch(each -> known.stream().anyMatch(each::isSame))) {
            throw new StoreException(
                    "%s is not the store of the running cluster; restore that one, or stop all centers and start them again"
                            .formatted(database().place),
                    false);
        }
        database.runs().restore(known);
    }

    /** Refreshes each roster once in the time of a thousand turns, at different times for most rosters. */
    @Override
    public Set<RosterId> maintain(Set<RosterId> loaded, long now) {
        if (run == null && loaded.isEmpty() && numberAtOtherCenters() == null) {
            return Set.of(); // the outage goes on
        }
        heartbeat();
        if (loaded.isEmpty()) {
            announced = false; // the number is gone if all active centers are lost while this one is drained
            return Set.of();
        }
        publishRunNumber();
        if (Math.abs(now - cleanedAt) >= CLEANUP_MILLIS && isOldest()) {
            database.deleteEnded(now - settings.retention().toMillis(), MAX_ENDED, now - ENDS_MILLIS);
            cleanedAt = now;
        }
        long period = TURNS_BETWEEN_REFRESHES * rules.turnInterval().toMillis();
        Set<RosterId> due = new HashSet<>(loaded);
        due.removeIf(id -> {
            long delay = id.key() * period / rosters.all().size();
            return Math.floorDiv(now - delay, period) <= Math.floorDiv(refreshedAt - delay, period);
        });
        refreshedAt = now;
        return due;
    }

    @Override
    public boolean createsFile(Set<RosterId> own) {
        return isOldest();
    }

    @Override
    public int batchSize() {
        return HeroWriter.SAVE_SIZE;
    }

    /** Creates rosters from the store, unless they exist. Leaves out the rest when {@code isCancelled}. */
    void load(Set<RosterId> ids, BooleanSupplier isCancelled, BiConsumer<RosterId, Roster> onRead) {
        publishRunNumber();
        long start = System.nanoTime();
        long now = clock.millis();
        AtomicInteger restored = new AtomicInteger();
        forEach(ids, id -> {
            if (!isCancelled.getAsBoolean()) {
                Roster roster = database.load(id.key(), now, resumes);
                int size = roster.size();
                onRead.accept(id, roster);
                if (WriteBehindRosters.await(rosters.submit(id.key(), new RosterCommand.LoadRoster(roster)))) {
                    restored.addAndGet(size);
                }
            }
        });
        int heroes = restored.get();
        if (heroes > 0) {
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            log.info(
                    "Restored {} from {} in {} ms", CountFormat.superheroes(heroes), database().place, took.toMillis());
            events.publishEvent(new HeroEvent.Restored(heroes, database().place, took, rosters.localInstanceName()));
        }
    }

    /** Works in parallel, as a replay takes processor time. */
    void forEach(Set<RosterId> ids, Consumer<RosterId> action) {
        ExecutorService threads =
                Executors.newFixedThreadPool(Math.min(Runtime.getRuntime().availableProcessors(), MAX_LOADERS));
        try {
            ids.stream()
                    .map(id -> CompletableFuture.runAsync(() -> action.accept(id), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Saves the latest state of each hero, and returns the rows that the database rejects, with the reasons. */
    Map<Row, String> save(Map<RosterId, List<WorkerSnapshot>> heroes) {
        return database.save(run().number(), heroes);
    }

    @Override
    public Optional<WorkerSnapshot> find(RosterId roster, String name) {
        return database.find(roster.key(), name);
    }

    /** Ends the stored heroes of a roster that were enlisted before {@code now}, but are not {@code living}. */
    void endMissing(RosterId roster, Map<String, Long> living, long now) {
        database.endMissing(roster.key(), living, now, now);
    }

    @Override
    public boolean replaces(WorkerSnapshot old, WorkerSnapshot next) {
        return HeroWriter.replaces(old, next);
    }
}
