package dev.dispatch.center.simulation;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import dev.dispatch.center.simulation.Schedule.StoreSettings;
import dev.dispatch.center.store.SimulatedStore;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.StoreException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

/**
 * The store of all centers, whose transactions can be slow, late, lost or repeated. The product's classes use it; see
 * {@link SimulatedStore}.
 */
final class Store {
    private static final long INTERVAL = 500;

    /** Longer than in the product, because it takes real time. */
    private static final long ALIVE_INTERVAL = 3_000;

    private static final long TIMEOUT = 10_000;

    /** One in so many transactions is slow although the store works. */
    private static final int SLOW = 1_000;

    private static final int MAX_SLOW = 3_000;
    private static final int MAX_LATE = 8_000;

    /** What happens to a transaction while the store has a fault. */
    private enum Outcome {
        /** Nothing is written, and the center sees an error. */
        LOST,
        /** It is committed, but the center sees an error and repeats it. */
        REPEATED,
        /**
         * Only its commit is late: the center sees an error before, or is gone. Other transactions wait for its locks.
         */
        LATE,
        /** All of it happens later, if its center lives until then. */
        SLOW,
        NORMAL
    }

    private static final String FAILURE = "The simulated store has failed";

    private final Simulation simulation;
    private final Schedule.Settings settings;
    private final StoreSettings options;
    private final SimulatedStore database = SimulatedStore.empty();
    private final SplittableRandom random;
    private final StoreInvariants invariants;
    private int fault;
    private long faultUntil;

    /** When the last transaction ended that was late or failed. */
    private long failedAt;

    private long lockedUntil;
    private boolean healed;

    /** When the last stop of all centers was, in the time of the cluster. */
    long lastAliveAt;

    /** The connection of one center. */
    private final class Connection implements SimulatedStore.Connection {
        private final SimulatedCenter center;
        private final SimulatedStore.Center store;
        private long aliveAt = -ALIVE_INTERVAL;

        /** Whether the next transaction begins a run, as this center has found none. */
        private boolean begins;

        Connection(SimulatedCenter center) {
            this.center = center;
            this.store = database
            .new Center(
                    this,
                    hazelcast(),
                    simulation.clients.registry(center),
                    () -> Instant.ofEpochMilli(simulation.clusterTime(center)),
                    settings.rules(),
                    options.resumes(),
                    this::failed);
        }

        void work() {
            if (simulation.now() - aliveAt >= ALIVE_INTERVAL) {
                store.beat();
                aliveAt = simulation.now();
            }
            long pause = store.loadAndSave();
            String failure = store.failure();
            if (failure != null) {
                Assert.state(failure.equals(FAILURE), failure);
                failed();
            }
            start(healed ? Math.min(pause, INTERVAL) : pause);
        }

        /** Only timeouts are expected. All else ends the task, such as when its center has crashed. */
        private void failed(Throwable failure) {
            if (!(failure instanceof CompletionException && failure.getCause() instanceof TimeoutException)) {
                ReflectionUtils.rethrowRuntimeException(failure);
            }
            failed();
        }

        private void failed() {
            failedAt = Math.max(failedAt, simulation.now());
            aliveAt = -ALIVE_INTERVAL;
        }

        void start(long delay) {
            simulation.after(delay, center, () -> {
                if (simulation.now() - aliveAt < ALIVE_INTERVAL && isSaved(center)) {
                    start(delay); // a thread would do nothing
                } else {
                    simulation.threads.start(center, this::work);
                }
            });
        }

        @Override
        @SuppressWarnings("NullAway") // nobody needs the result of saving
        public <T> T write(Supplier<T> transaction, Map<Integer, List<WorkerSnapshot>> heroes) {
            if (simulation.has(Fault.MARKED_BEFORE_SAVED) && !heroes.isEmpty()) {
                simulation.after(random.nextInt(MAX_SLOW), center, () -> commit(transaction, heroes));
                return null;
            }
            boolean slow = random.nextInt(SLOW) == 0 || outcome() == Outcome.SLOW;
            if (slow) {
                failedAt = simulation.now() + MAX_SLOW;
            }
            simulation.threads.sleep(random.nextInt(slow ? MAX_SLOW : 10) - 5); // mostly at once, which saves real time
            // As SQLite does, it gives up if others hold the lock for too long
            long limit = simulation.now() + TIMEOUT;
            while (simulation.now() <= lockedUntil && simulation.now() <= limit) {
                simulation.threads.sleep(lockedUntil + 1 - simulation.now());
            }
            boolean late = begins && center.cluster.run > 0 && simulation.excluded.contains(KnownHole.LATE_START);
            begins = false;
            Outcome outcome = late || simulation.now() > limit ? Outcome.LOST : outcome();
            if (simulation.now() < faultUntil) {
                failedAt = Math.max(failedAt, faultUntil);
            }
            if (outcome == Outcome.NORMAL || outcome == Outcome.SLOW) {
                return commit(transaction, heroes);
            }
            simulation.trace(() -> "%s: a transaction is %s".formatted(center, outcome));
            if (outcome == Outcome.LATE) {
                long delay = random.nextInt(MAX_LATE);
                lockedUntil = simulation.now() + delay;
                simulation.after(delay, null, () -> commit(transaction, heroes));
            } else if (outcome == Outcome.REPEATED) {
                var unused = commit(transaction, heroes);
            }
            throw new StoreException(FAILURE, false);
        }

        private <T> T commit(Supplier<T> transaction, Map<Integer, List<WorkerSnapshot>> heroes) {
            T result = transaction.get();
            heroes.forEach(invariants::saved);
            if (!heroes.isEmpty()) {
                simulation.trace(() -> "%s saves %s".formatted(center, heroes));
            }
            return result;
        }

        /** Readers wait for no locks. */
        @Override
        public HeroRoster read(int partition, Supplier<HeroRoster> transaction) {
            simulation.invariants.disturb(simulation.now());
            simulation.threads.sleep(1 + random.nextInt(500));
            if (outcome() == Outcome.LOST) {
                throw new StoreException(FAILURE, false);
            }
            HeroRoster loaded = transaction.get();
            invariants.read(partition, loaded);
            simulation.threads.sleep(1 + random.nextInt(500));
            return loaded;
        }

        /** The map with the number of the present run. */
        private HazelcastInstance hazelcast() {
            IMap<?, ?> runs = SimulatedHazelcast.proxy(
                    IMap.class,
                    Map.of(
                            "get",
                            key -> {
                                begins = center.cluster.run == 0;
                                return begins ? null : center.cluster.run;
                            },
                            "set",
                            entry -> {
                                center.cluster.run = (int) entry[1];
                                simulation.invariants.run = Math.max(simulation.invariants.run, center.cluster.run);
                                return null;
                            }));
            return SimulatedHazelcast.proxy(HazelcastInstance.class, Map.of("getMap", name -> runs));
        }
    }

    Store(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.settings = simulation.settings;
        this.options = Objects.requireNonNull(settings.store());
        this.random = new SplittableRandom(seed ^ 0x5707);
        this.invariants = new StoreInvariants(simulation.invariants, database);
        if (simulation.has(Fault.STORE_IGNORES_INCARNATIONS)) {
            database.replaceRowsIf("enlisted_at > NEW.enlisted_at");
        } else if (simulation.has(Fault.STORE_REVIVES_ENDED)) {
            database.replaceRowsIf("enlisted_at = NEW.enlisted_at AND ended_at IS NOT NULL");
        }
    }

    private Outcome outcome() {
        if (simulation.now() >= faultUntil) {
            return Outcome.NORMAL;
        }
        Outcome[] all = Outcome.values();
        return fault < all.length ? all[fault] : all[random.nextInt(all.length)];
    }

    /** Begins the work of a center. */
    void start(SimulatedCenter center) {
        new Connection(center).start(random.nextLong(INTERVAL));
    }

    /** Begins a fault: one kind, or all in turn. */
    void fail(int kind, long millis) {
        fault = kind % (2 * Outcome.values().length);
        faultUntil = simulation.now() + millis;
    }

    /** Ends all faults. */
    void heal() {
        faultUntil = 0;
        healed = true;
    }

    /** Whether each roster is loaded, and all its changes are saved. */
    boolean isDrained() {
        SimulatedCluster cluster = simulation.membership.clusters().get(0);
        return cluster.table.stream().noneMatch(List::isEmpty)
                && cluster.members.stream().allMatch(this::isSaved);
    }

    /** The same for the rosters of one center. */
    private boolean isSaved(SimulatedCenter center) {
        return Arrays.stream(center.replicas)
                .filter(replica -> center.cluster.owns(center, replica.partition))
                .map(replica -> replica.roster)
                .allMatch(roster -> roster != null && roster.isSaved(roster.position()));
    }

    /** The centers begin to stop now. */
    void stopping() {
        invariants.stopping(simulation.now(), failedAt, simulation.network.stalledUntil);
    }

    /** All centers have stopped. */
    void stopped() {
        lastAliveAt = simulation.centers.stream()
                .mapToLong(simulation::clusterTime)
                .max()
                .orElse(0);
        invariants.stopped();
    }

    /** A roster has been created from the store. */
    void loaded(SimulatedCluster cluster, SimulatedCenter owner, Replica replica) {
        simulation.invariants.disturb(simulation.now());
        long virtualTime = simulation.now() - simulation.clusterTime(owner);
        invariants.loaded(cluster.histories[replica.partition], replica, virtualTime);
    }

    /** All faults are over, all changes are saved, and no center saves more. */
    void atRest(SimulatedCluster cluster) {
        for (int partition = 0; partition < settings.partitions(); partition++) {
            HeroRoster roster =
                    cluster.table.get(partition).get(0).replicas[partition].roster();
            long now = simulation.clusterTime(cluster.master());
            invariants.atRest(partition, roster, database.load(partition, now, options.resumes()));
        }
    }
}
