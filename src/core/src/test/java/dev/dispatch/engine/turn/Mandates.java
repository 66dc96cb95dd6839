package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.turn.SimulatedCluster.Partition;
import dev.dispatch.engine.turn.SimulatedCluster.Side;
import dev.dispatch.engine.turn.WorkerInvariants.Invariant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** Checks that one side acts, and finds the one documented case in which two do. */
final class Mandates {
    /** The age at which a heartbeat has ended. */
    static final long SILENCE_MILLIS = 15_000;

    private final WorkerSimulation world;
    private final Map<SimulatedInstance, Mandate> logged = new HashMap<>();

    /** The sides that have acted since they noticed their split. */
    private final Set<Side> haveActed = new HashSet<>();

    /** Those that have been without the database for so long that they count as dead. */
    private final Set<Side> silent = new HashSet<>();

    private final Set<Side> haveLostDatabase = new HashSet<>();

    /** The instances that were once recorded as voters. */
    private final Set<SimulatedInstance> haveVoted = new HashSet<>();

    private long oustingTerm;

    Mandates(WorkerSimulation world) {
        this.world = world;
    }

    /** Whether the copy of a side must keep all promises now. */
    static boolean acts(Side side, Partition partition) {
        SimulatedInstance home = partition.home;
        return !side.isUnaware
                && !side.isOusted
                && partition.isLoaded()
                && home != null
                && side.has(home)
                && home.mandate().isGranted();
    }

    /** The highest term in which a center acts; 0 if none does, or the side has not noticed its split. */
    static long term(Side side) {
        return side.isUnaware
                ? 0
                : side.centers.stream()
                        .mapToLong(center -> center.mandate().term())
                        .max()
                        .orElse(0);
    }

    /** An instance has decided whether it may act. */
    void check(SimulatedInstance instance) {
        Mandate mandate = instance.mandate();
        if (!mandate.equals(logged.put(instance, mandate))) {
            world.log("%s has %s", instance, mandate);
        }
        if (mandate.mayUseStore()) {
            haveVoted.add(instance);
        }
        if (!world.invariants.wasDivided(world.time.now())) {
            return;
        }
        world.cluster.sides.forEach(this::watch);
        List<Side> acting = world.cluster.sides.stream()
                .filter(side -> !side.isOusted && !side.hasLostOnlyNewcomers && term(side) != 0)
                .filter(side -> side.view.stream().allMatch(member -> member.isAlive)) // it has yet to notice a crash
                .toList();
        world.invariants.require(
                Invariant.ONE_SIDE_ACTS,
                acting.size() <= 1,
                () -> acting.stream().map(side -> side.centers).toList());
    }

    /** A side that acts without the database cannot know that another one takes it for dead, until it has the database again. */
    private void watch(Side side) {
        if (side.isOusted) {
            side.isOusted = (!side.hasDatabase && !side.centers.isEmpty())
                    || !side.centers.stream()
                            .map(SimulatedInstance::mandate)
                            .allMatch(mandate -> mandate.isDenied() || mandate.term() > oustingTerm);
            return;
        }
        if (term(side) != 0 || (!side.hasDatabase && hasAllVoters(side))) {
            haveActed.add(side);
        }
        if (!side.hasDatabase) {
            haveLostDatabase.add(side); // a heartbeat can still hang when the database is back
        }
        if (haveLostDatabase.contains(side) && isSilent(side)) {
            silent.add(side);
        }
        for (Side other : world.cluster.sides) {
            if (other != side && term(other) > term(side) && hasOnlyNewcomers(side) && haveActed.remove(side)) {
                world.log("%s go on without %s, whose voters have ended", other.centers, side.centers);
                other.partitions.forEach(partition -> world.invariants.goesOnWith(partition));
            }
            if (other != side
                    && !other.isOusted
                    && term(other) > term(side)
                    && haveActed.contains(side)
                    && silent.remove(side)) {
                world.log("%s take %s for dead", other.centers, side.centers);
                haveActed.remove(side);
                side.isOusted = true;
                oustingTerm = term(other);
                other.partitions.forEach(partition -> world.invariants.goesOnWith(partition));
            }
        }
    }

    List<SimulatedInstance> actingVoters(Side side) {
        return term(side) == 0
                ? List.of()
                : side.centers.stream().filter(haveVoted::contains).toList();
    }

    /** Nobody waits for such a side, though it may have inherited changes that the store lacks. */
    private boolean hasOnlyNewcomers(Side side) {
        return term(side) == 0 && !side.centers.isEmpty() && Collections.disjoint(side.centers, haveVoted);
    }

    /** Such a side goes on after a freeze, without the database. */
    private boolean hasAllVoters(Side side) {
        Set<UUID> voters = world.store.table.voters();
        return !voters.isEmpty()
                && side.centers.stream().map(center -> center.process).toList().containsAll(voters);
    }

    /** Only the heartbeats of its voters matter, if it has any. */
    private boolean isSilent(Side side) {
        List<UUID> beating = side.centers.stream()
                .filter(center -> world.time.now() - Objects.requireNonNull(center.quorum).beatAt < SILENCE_MILLIS)
                .map(center -> center.process)
                .toList();
        if (beating.isEmpty() || beating.size() == side.centers.size()) {
            return beating.isEmpty();
        }
        Set<UUID> voters = world.store.table.voters();
        return Collections.disjoint(voters, beating) && !Collections.disjoint(voters, side.processes);
    }

    void rejoined(Side side, Side into) {
        if (haveActed.contains(side)) {
            haveActed.add(into);
        }
        if (silent.contains(side)) {
            silent.add(into);
        }
    }

    /** An instance has saved workers. */
    void saved(SimulatedInstance instance) {
        if (world.hasQuorum && world.cluster.sides.size() > 1) {
            Set<UUID> voters = world.store.table.voters();
            world.invariants.require(
                    Invariant.ONE_SIDE_SAVES,
                    world.cluster.sides.stream()
                                    .filter(side -> side != instance.side && term(side) != 0)
                                    .flatMap(side -> side.centers.stream())
                                    .noneMatch(center -> voters.contains(center.process)
                                            && center.mandate().mayUseStore())
                            || instance.side.centers.stream().anyMatch(center -> voters.contains(center.process)),
                    () -> instance + " saves, but the voters are " + voters);
        }
    }
}
