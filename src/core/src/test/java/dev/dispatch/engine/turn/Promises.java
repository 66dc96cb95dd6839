package dev.dispatch.engine.turn;

import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerLookup;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.turn.SimulatedClient.Call;
import dev.dispatch.engine.turn.SimulatedCluster.Side;
import dev.dispatch.engine.turn.SimulatedWorkers.Role;
import dev.dispatch.engine.turn.WorkerInvariants.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What may be expected of a worker since a call was acknowledged, or a turn began with its state. With a quorum, a promise binds each side
 * that acts. It lapses only if the store lacks the change, and each copy with it is lost or out of reach; with {@code acknowledge=stored},
 * that of a call never does. Without a quorum, it binds its own side until the next split or merge.
 */
final class Promises {
    private static final class Promise {
        final Side side;
        final String name;

        /** Null for a turn. */
        final @Nullable Call call;

        final Predicate<WorkerSnapshot> holds;
        final long enlistedAt;

        /** Of the roster and the worker when the promise was made. */
        final long term;

        final long version;
        boolean mayEnd;

        /** Whether its side has gone on from the store during a split, so another side may hold a namesake that the store lacks. */
        boolean isContested;

        Promise(Side side, String name, @Nullable Call call, Predicate<WorkerSnapshot> holds, @Nullable Roster roster) {
            WorkerSnapshot worker = roster == null ? null : roster.find(name);
            this.enlistedAt = enlistedAt(roster, name);
            this.term = term(roster);
            this.version = worker == null ? 0 : WorkerEntry.of(worker).version();
            this.side = side;
            this.name = name;
            this.call = call;
            this.holds = holds;
            this.mayEnd = call == null || call == Call.TERMINATE || name.equals(Role.FINISHING.name());
        }

        boolean isKeptBy(@Nullable WorkerSnapshot worker) {
            return (worker == null || !worker.lives())
                    ? mayEnd
                    : holds.test(worker) || (mayEnd && isContested && worker.enlistedAt() > enlistedAt);
        }

        /**
         * A copy may lack the change, although nothing in it is wrong: it has an earlier or later worker of the name, or an end or pause that
         * the other side of a split has not acknowledged.
         */
        boolean isIn(Roster copy) {
            WorkerSnapshot worker = copy.find(name);
            return enlistedAt(copy, name) == enlistedAt
                    && isKeptBy(worker)
                    && !isEarlierPause(worker)
                    && (term(copy) >= term || (worker != null && call != Call.PAUSE));
        }

        boolean isIn(@Nullable WorkerSnapshot row) {
            return row != null && row.enlistedAt() >= enlistedAt && isKeptBy(row) && !isEarlierPause(row);
        }

        private boolean isEarlierPause(@Nullable WorkerSnapshot worker) {
            return call == Call.PAUSE
                    && worker != null
                    && worker.lives()
                    && WorkerEntry.of(worker).version() < version;
        }
    }

    private final WorkerSimulation world;
    private final List<Promise> promises = new ArrayList<>();

    /** By key. */
    private final Map<Integer, Long> lapsedAt = new HashMap<>();

    Promises(WorkerSimulation world) {
        this.world = world;
    }

    /** A call may take effect from now on, also if it fails. */
    void called(String name, Call call) {
        promises.removeIf(promise -> promise.name.equals(name)
                && ((call == Call.ENLIST && promise.mayEnd && promise.call != null)
                        || (call == Call.RESUME && promise.call == Call.PAUSE)));
        promises.forEach(promise -> promise.mayEnd |= call == Call.TERMINATE && promise.name.equals(name));
    }

    /** {@code asOf} is as {@link SimulatedCluster#submit} tells it. */
    void add(Side side, String name, @Nullable Call call, Predicate<WorkerSnapshot> holds, long asOf) {
        Promise promise = new Promise(
                side,
                name,
                call,
                holds,
                side.partitions.get(world.key(name)).backup.getValue());
        promise.isContested =
                call != null && world.invariants.wasDivided(world.time.now()) && hasLapsed(name, world.cluster.splitAt);
        if (isStored(promise) || !hasLapsed(name, asOf)) {
            promises.removeIf(earlier -> call == null && earlier.call == null && earlier.name.equals(name));
            promises.add(promise);
        }
    }

    private static long enlistedAt(@Nullable Roster roster, String name) {
        WorkerLookup found = roster == null ? WorkerLookup.UNKNOWN : roster.lookUp(name);
        return found.worker() != null
                ? found.worker().enlistedAt()
                : found.tombstone() != null ? found.tombstone().enlistedAt() : 0;
    }

    private static long term(@Nullable Roster roster) {
        return roster == null
                ? 0
                : LongStream.of(((WorkerRoster) roster).extras().terms()).max().orElse(0);
    }

    /** When the roster of a worker was last loaded, or lost a copy for good. */
    long lapsedAt(String name) {
        return lapsedAt.getOrDefault(world.key(name), 0L);
    }

    boolean hasLapsed(String name, long since) {
        return lapsedAt(name) >= since;
    }

    private boolean isStored(Promise promise) {
        return world.acknowledgesStored && promise.call != null;
    }

    /** Of a roster, only the store and these copies count from now on. */
    void lapse(int key, List<Roster> copies) {
        lapsedAt.put(key, world.time.now());
        promises.removeIf(promise -> world.key(promise.name) == key
                && !isStored(promise)
                && !promise.isIn(world.store.row(promise.name))
                && copies.stream().noneMatch(promise::isIn));
    }

    void clear() {
        promises.clear();
    }

    void check(Side side, String name, @Nullable WorkerSnapshot worker) {
        for (Promise promise : promises) {
            if (promise.name.equals(name) && (world.hasQuorum || promise.side == side)) {
                world.invariants.require(
                        Invariant.ACKNOWLEDGED_CHANGE_STAYS,
                        promise.isKeptBy(worker),
                        () -> "%s of %s is undone in %s"
                                .formatted(
                                        Objects.toString(promise.call, "A turn"),
                                        name,
                                        WorkerInvariants.describe(worker)));
            }
        }
    }
}
