package dev.dispatch.center.simulation;

import dev.dispatch.center.simulation.Operation.Beat;
import dev.dispatch.center.simulation.Operation.Put;
import dev.dispatch.center.superhero.registry.HeroCommand.TakeTurns;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.registry.RosterQuery.SweepReport;
import dev.dispatch.grid.roster.MembershipView;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Roster;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs operations at the owners of partitions, replicates them, moves partitions, and sends the beats of the patrol.
 */
final class Replication {
    /** A promoted backup continues with versions that no other replica has. */
    private static final long PROMOTION = 1_000_000;

    /** One in so many beats runs late. */
    private static final int LATE_BEATS = 10;

    private final Simulation simulation;
    private final Schedule.Settings settings;
    private final FaultInjector faults;

    Replication(Simulation simulation) {
        this.simulation = simulation;
        this.settings = simulation.settings;
        this.faults = new FaultInjector(simulation);
    }

    boolean isWhole() {
        SimulatedCluster cluster = simulation.membership.clusters().get(0);
        int replicas = Math.min(settings.backups() + 1, cluster.members.size());
        return IntStream.range(0, settings.partitions()).allMatch(partition -> {
            List<SimulatedCenter> row = cluster.table.get(partition);
            return row.size() == replicas
                    && !cluster.migrating[partition]
                    && row.stream().allMatch(center -> center.replicas[partition].complete);
        });
    }

    /**
     * Runs an operation if this center owns the partition, and passes its answer on: that of a beat at once, others
     * after the backups have replayed the operation.
     *
     * @return whether it ran
     */
    boolean execute(SimulatedCenter owner, int partition, Operation operation, Consumer<@Nullable Object> onAnswer) {
        SimulatedCluster cluster = owner.cluster;
        if (!cluster.owns(owner, partition) || cluster.migrating[partition]) {
            return false;
        }
        Replica replica = owner.replicas[partition];
        if (operation instanceof Operation.Query) {
            onAnswer.accept(operation.run(replica));
            return true;
        }
        if (operation instanceof Beat beat && beat.isLateAt(owner) && !simulation.has(Fault.STALE_BEAT_ACCEPTED)) {
            simulation.trace(() -> "%s ignores %s".formatted(owner, operation));
            return true;
        }
        Replica before = replica.copy();
        Object answer = faults.run(operation, replica, false);
        if (answer == null && !(operation instanceof Operation.ChangePlan)) {
            onAnswer.accept(null); // it is not loaded yet
            return true;
        }
        replica.version++;
        cluster.histories[partition].version = replica.version;
        simulation.trace(() ->
                "%s owns %d and runs %s: %s -> %s".formatted(owner, partition, operation, describe(answer), replica));
        simulation.invariants.executed(cluster, owner, operation, before, replica, answer, simulation.now());
        if (operation instanceof Operation.Load && Boolean.TRUE.equals(answer)) {
            simulation.store().loaded(cluster, owner, replica);
        }
        if (!(operation instanceof Beat)) {
            sweepSoon(owner, partition);
        }
        replicate(owner, replica, operation.forBackup(replica), () -> onAnswer.accept(answer));
        return true;
    }

    private static String describe(@Nullable Object answer) {
        return answer instanceof TurnReport report
                ? "%d turns, fallen %s".formatted(report.turns(), report.fallen())
                : String.valueOf(answer);
    }

    private void replicate(SimulatedCenter owner, Replica replica, Operation operation, Runnable onBackup) {
        List<SimulatedCenter> row = owner.cluster.table.get(replica.partition);
        boolean waits =
                !(operation instanceof Beat) && row.size() > 1 && !simulation.has(Fault.ACKNOWLEDGED_BEFORE_BACKUP);
        int[] missing = {row.size() - 1};
        long version = replica.version;
        long digest = replica.digest();
        for (SimulatedCenter backup : row.subList(1, row.size())) {
            simulation.send(owner, backup, () -> {
                replay(backup, replica.partition, operation, version, digest);
                simulation.send(backup, owner, () -> {
                    if (--missing[0] == 0 && waits) {
                        onBackup.run();
                    }
                });
            });
        }
        if (!waits) {
            onBackup.run();
        }
    }

    /**
     * As Hazelcast does: a change that is older than the replica is skipped; a gap marks the replica until it gets a
     * copy.
     */
    private void replay(SimulatedCenter backup, int partition, Operation operation, long version, long digest) {
        Replica replica = backup.replicas[partition];
        if (version <= replica.version) {
            return;
        }
        boolean gap = version > replica.version + 1;
        replica.version = version;
        var unused = faults.run(operation, replica, true);
        simulation.trace(
                () -> "%s replays %s: %s".formatted(backup, operation.getClass().getSimpleName(), replica));
        if (operation instanceof Put) {
            replica.complete = true;
        } else if (gap) {
            replica.complete = false;
        }
        if (replica.complete && replica.digest() != digest) {
            throw new Violation(Invariant.REPLICAS_AGREE, "%s differs: %s".formatted(backup, replica));
        }
    }

    /** Gives a partition an owner again after members were removed. */
    void repair(SimulatedCluster cluster, int partition, @Nullable SimulatedCenter previous) {
        List<SimulatedCenter> row = cluster.table.get(partition);
        if (row.isEmpty()) {
            SimulatedCenter chosen = cluster.members.get(simulation.random.nextInt(cluster.members.size()));
            row.add(chosen);
            chosen.replicas[partition] = new Replica(partition);
            chosen.replicas[partition].complete = true;
            simulation.invariants.excuse(cluster, partition);
            simulation.trace(() -> "partition " + partition + " is lost");
        } else if (row.get(0) != previous) {
            promote(cluster, row.get(0), partition);
        }
        wakePatrol(row.get(0), settings.beat());
        sweepSoon(row.get(0), partition);
    }

    private void promote(SimulatedCluster cluster, SimulatedCenter owner, int partition) {
        Replica replica = owner.replicas[partition];
        faults.promote(replica);
        History history = cluster.histories[partition];
        long missed = history.version - replica.version;
        simulation.trace(
                () -> "%s is promoted to own %d, %d changes behind: %s".formatted(owner, partition, missed, replica));
        if (replica.complete) {
            simulation.invariants.promoted(history, replica, missed);
        } else {
            simulation.invariants.excuse(cluster, partition);
            replica.complete = true;
        }
        replica.version = Math.max(replica.version, history.version) + PROMOTION;
        history.version = replica.version;
        for (SimulatedCenter backup : cluster.table.get(partition)) {
            if (backup != owner) {
                backup.replicas[partition].complete = false;
            }
        }
    }

    /** Moves replicas to other centers. While it moves, a partition accepts no operations. */
    void migrate(SimulatedCluster cluster, int partition, List<SimulatedCenter> row) {
        SimulatedCenter owner = cluster.owner(partition);
        if (owner == null
                || cluster.migrating[partition]
                || cluster.table.get(partition).equals(row)) {
            return;
        }
        cluster.migrating[partition] = true;
        simulation.after(10 + simulation.random.nextInt(400), null, () -> {
            cluster.migrating[partition] = false;
            boolean possible = cluster.members.containsAll(row)
                    && row.stream().allMatch(center -> canReach(cluster, owner, center))
                    && canReach(cluster, owner, owner);
            if (possible) {
                commit(cluster, partition, row);
            }
        });
    }

    private boolean canReach(SimulatedCluster cluster, SimulatedCenter owner, SimulatedCenter center) {
        return owner.cluster == cluster
                && center.cluster == cluster
                && center.isUp(simulation.now())
                && simulation.network.isOpenBothWays(owner, center);
    }

    private void commit(SimulatedCluster cluster, int partition, List<SimulatedCenter> row) {
        List<SimulatedCenter> old = cluster.table.get(partition);
        SimulatedCenter previous = old.get(0);
        Replica source = previous.replicas[partition];
        for (SimulatedCenter center : row) {
            if (center != previous) {
                center.replicas[partition] = source.copy();
            }
        }
        for (SimulatedCenter center : old) {
            if (!row.contains(center) && center.cluster == cluster) {
                center.replicas[partition] = new Replica(partition);
            }
        }
        cluster.table.set(partition, new ArrayList<>(row));
        simulation.trace(() -> "partition %d moves from %s to %s".formatted(partition, old, row));
        simulation.invariants.disturb(simulation.now());
        old.forEach(center -> wakePatrol(center, 1));
        row.forEach(center -> wakePatrol(center, 1));
        sweepSoon(row.get(0), partition);
    }

    void wakePatrol(SimulatedCenter center, long delay) {
        long time = simulation.now() + Math.max(1, delay);
        if (time < center.patrolAt && !center.crashed) {
            center.patrolAt = time;
            simulation.at(time, center, () -> {
                if (center.patrolAt <= simulation.now()) {
                    patrol(center);
                }
            });
        }
    }

    private void patrol(SimulatedCenter center) {
        center.patrolAt = Long.MAX_VALUE;
        long now = simulation.now();
        if (simulation.atRest) {
            return;
        }
        if (center.patrol.suspendsTurns(now) && !simulation.has(Fault.THAWED_CENTER_ACTS)) {
            confirmMembership(center);
            wakePatrol(center, 500);
            return;
        }
        Invariants.checkPatrol(center, now);
        long time = simulation.clusterTime(center);
        Set<Integer> own = new HashSet<>();
        for (int partition = 0; partition < settings.partitions(); partition++) {
            if (center.cluster.owns(center, partition)) {
                own.add(partition);
            }
        }
        var due = center.patrol.takeDue(own, time, time + settings.beat());
        if (!due.keys().isEmpty()) {
            boolean late = simulation.oneIn(LATE_BEATS);
            int session = center.session;
            for (int partition : due.keys()) {
                boolean moves = due.newKeys().contains(partition) || simulation.has(Fault.STALE_BEAT_ACCEPTED);
                Beat beat = beat(center, moves ? view(center) : null);
                Runnable send = () -> {
                    if (center.session == session) {
                        run(center, partition, beat, due.reports());
                    }
                };
                if (late) {
                    simulation.after(1 + simulation.random.nextInt(300), center, send);
                } else {
                    send.run();
                }
            }
        }
        long next = center.patrol.nextDueAt();
        if (next != Roster.NEVER) {
            wakePatrol(center, Math.max(settings.beat(), next - time));
        }
    }

    /**
     * As {@code PatrolLifecycle}: others answer a center only if it is still a member for them. It asks all, as each
     * owns some of the many rosters that are not simulated.
     */
    private void confirmMembership(SimulatedCenter center) {
        SimulatedCluster cluster = center.cluster;
        long suspension = center.patrol.suspension();
        Set<SimulatedCenter> others = new LinkedHashSet<>(cluster.members);
        others.remove(center);
        for (SimulatedCenter other : List.copyOf(others)) {
            Runnable answered = () -> {
                others.remove(other);
                if (others.isEmpty() && center.cluster.members.equals(cluster.members)) {
                    center.patrol.confirmed(suspension);
                }
            };
            simulation.send(center, other, () -> simulation.send(other, center, answered));
        }
    }

    /** Runs a beat at the owner, which may be another center than when the beat began. */
    private void run(SimulatedCenter center, int partition, Beat beat, Consumer<Map<Integer, TurnReport>> reports) {
        SimulatedCenter owner = center.cluster.owner(partition);
        if (owner != null) {
            simulation.send(center, owner, () -> {
                boolean executed = execute(
                        owner,
                        partition,
                        beat,
                        report -> reports.accept(report == null ? Map.of() : Map.of(partition, (TurnReport) report)));
                if (!executed && owner == center) {
                    wakePatrol(center, settings.beat());
                }
            });
        }
    }

    private Beat beat(SimulatedCenter center, @Nullable MembershipView members) {
        long time = simulation.clusterTime(center);
        UUID home = simulation.has(Fault.HOME_NEVER_MOVES) ? simulation.centers.get(0).id : center.id;
        Placement here = new Placement(home, center.toString(), Instant.ofEpochMilli(time));
        return new Beat(new TakeTurns(here, members, settings.rules(), !settings.isStored()));
    }

    private static MembershipView view(SimulatedCenter center) {
        Set<UUID> present =
                center.cluster.members.stream().map(member -> member.id).collect(Collectors.toSet());
        return new MembershipView(present, Set.of(), Set.of(), Set.of());
    }

    /** The owner finds new deadlines with its next sweep. */
    private void sweepSoon(SimulatedCenter owner, int partition) {
        long period =
                Math.min(1_000, Math.max(20, settings.rules().turnInterval().toMillis() / 2));
        simulation.after(10 + simulation.random.nextLong(period), owner, () -> {
            SweepReport report = new RosterQuery.Sweep(owner.id).process(owner.replicas[partition].rosterEntry());
            if (report == null) {
                return;
            }
            owner.patrol.sweep(Map.of(partition, report));
            if (!report.atHome() && owner.cluster.owns(owner, partition)) {
                sweepSoon(owner, partition);
            }
            long next = owner.patrol.nextDueAt();
            if (next != Roster.NEVER) {
                wakePatrol(owner, next - simulation.clusterTime(owner));
            }
        });
    }

    /**
     * Copies the owners' replicas to backups that have missed changes, and to other members if there are too few
     * backups.
     */
    void fill(SimulatedCluster cluster) {
        for (int partition = 0; partition < settings.partitions(); partition++) {
            List<SimulatedCenter> row = new ArrayList<>(cluster.table.get(partition));
            SimulatedCenter owner = row.get(0);
            Replica source = owner.replicas[partition];
            for (SimulatedCenter backup : row) {
                Replica replica = backup.replicas[partition];
                boolean behind = !replica.complete || replica.version < source.version;
                if (behind && canReach(cluster, owner, owner) && canReach(cluster, owner, backup)) {
                    backup.replicas[partition] = source.copy();
                    simulation.trace(() -> "%s gets a copy of %s".formatted(backup, source));
                }
            }
            for (SimulatedCenter member : cluster.members) {
                if (row.size() <= settings.backups() && !row.contains(member) && !member.leaving) {
                    row.add(member);
                }
            }
            migrate(cluster, partition, row);
        }
    }
}
