package dev.dispatch.simulation;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the masters of Hazelcast do: they admit, promote and remove members, and migrate and repair replicas. Each side
 * of a split has one.
 */
final class SimulatedCluster {

    static final int TICK_MILLIS = 100;

    /** After this time, the master removes one of two members that cannot reach each other. */
    private static final int PARTIAL_SPLIT_MILLIS = SimulatedMember.DETECTION_MILLIS + 3_000;

    /** Whether running instances have been in different clusters. */
    boolean wasSplit;

    /** Whether a backup has applied an operation after a gap. */
    boolean hadGap;

    private final WorkerSimulation world;

    SimulatedCluster(WorkerSimulation world) {
        this.world = world;
    }

    void tick() {
        world.network.retransmit();
        for (SimulatedInstance instance : List.copyOf(world.instances)) {
            SimulatedMember member = instance.member;
            if (instance.responds() && member.isAlive) {
                member.listen(TICK_MILLIS);
                if (member.view.master() == member) {
                    removeLost(member);
                    promote(member);
                    world.keys.forEach(key -> repair(member, key));
                    dismissLeavers(member);
                } else if (member.candidate() == member) {
                    claimMastership(member);
                }
            }
        }
    }

    /** The masters of the other clusters that a member can reach through these instances. */
    List<SimulatedMember> masters(SimulatedMember member, List<SimulatedInstance> known) {
        return known.stream()
                .filter(other -> world.network.connects(member.instance, other))
                .map(other -> other.member.view.master())
                .filter(master -> master.isAlive
                        && !master.view.has(member)
                        && world.network.connects(member.instance, master.instance))
                .toList();
    }

    /** Has a new member join as a lite member. If it reaches no master, it stays alone. */
    void join(SimulatedMember member, List<SimulatedInstance> known) {
        List<SimulatedMember> masters = masters(member, known);
        if (masters.isEmpty()) {
            world.log("%s is alone", member);
            wasSplit |= world.instances.size() > 1;
            member.install(member.view);
        } else {
            SimulatedMember master = world.any(masters);
            if (master.view.members().stream().anyMatch(old -> old.instance.host == member.instance.host)) {
                publish(master, master.view.without(old -> old.instance.host == member.instance.host), List.of());
            }
            publish(master, master.view.withLite(member), List.of(member));
        }
    }

    /** The master and the participants have the view at once; the others get it by a message. */
    private void publish(SimulatedMember master, SimulatedView view, List<SimulatedMember> participants) {
        world.log("%s publishes %s", master, view);
        wasSplit |= world.instances.stream()
                .anyMatch(other -> !view.has(other.member) && other.member.isAlive && other.member.view.version() > 0);
        for (SimulatedMember member : view.members()) {
            if (member == master || participants.contains(member)) {
                member.install(view);
            } else {
                master.send(member, () -> {
                    if (member.view.has(master) && member.view.version() < view.version()) {
                        member.install(view);
                    }
                });
            }
        }
    }

    private void removeLost(SimulatedMember master) {
        for (SimulatedMember member : master.view.members()) {
            boolean isPartlyCut = member != master
                    && member.missesAny()
                    && master.view.members().stream()
                            .anyMatch(other -> member.silentMillis(other) > PARTIAL_SPLIT_MILLIS
                                    && master.silentMillis(other) == 0);
            if (master.suspects(member) || isPartlyCut) {
                publish(master, master.view.without(member::equals), List.of());
            }
        }
    }

    /**
     * A claim waits until each member has accepted it, or is suspected. The new master goes on from the latest view.
     */
    private void claimMastership(SimulatedMember master) {
        List<SimulatedMember> rest = master.view.without(master::suspects).members();
        if (rest.stream().allMatch(member -> member.isAlive && member.candidate() == master)) {
            SimulatedView latest = rest.stream()
                    .map(member -> member.view)
                    .max(Comparator.comparingInt(SimulatedView::version))
                    .orElseThrow();
            publish(master, latest.without(master::suspects), List.of());
        }
    }

    private void promote(SimulatedMember master) {
        for (SimulatedMember member : master.view.members()) {
            if (!master.view.dataMembers().contains(member)
                    && agree(master, List.of(member))
                    && member.instance.asksForPromotion()) {
                publish(master, master.view.withPromoted(member), List.of(member));
                world.keys.forEach(key -> master.instance.after(world.random.nextInt(500), () -> move(master, key)));
            }
        }
    }

    /**
     * Gives a shard an owner at once. Soon after, gives it a backup, moves it off leaving members, or copies it to a
     * backup that lags.
     */
    private void repair(SimulatedMember master, int key) {
        SimulatedMember owner = master.view.owner(key);
        SimulatedMember backup = master.view.backup(key);
        if (owner == null) {
            move(master, key);
        } else if (owner.isDraining
                || (backup == null ? master.view.dataMembers().size() > 1 : backup.isDraining)) {
            if (world.random.nextInt(3) == 0) {
                List<SimulatedMember> heirs = heirs(master);
                heirs.sort(Comparator.comparing(heir -> heir != owner));
                migrate(master, key, heirs);
            }
        } else if (backup != null
                && (backup.replicas[key].hasGap || backup.replicas[key].version != owner.replicas[key].version)
                && world.random.nextInt(10) == 0
                && agree(master, List.of(owner, backup))) {
            SimulatedReplica copy = owner.replicas[key].copy();
            owner.send(backup, () -> {
                if (backup.view.owner(key) == owner
                        && backup.view.backup(key) == backup
                        && backup.replicas[key].version <= copy.version) {
                    backup.replicas[key] = copy;
                }
            });
        }
    }

    /** Migrates a shard to any members. */
    void move(SimulatedMember master, int key) {
        migrate(master, key, heirs(master));
    }

    private List<SimulatedMember> heirs(SimulatedMember master) {
        List<SimulatedMember> heirs = world.shuffled(master.view.dataMembers());
        heirs.removeIf(member -> member.isLeaving);
        if (!heirs.stream().allMatch(member -> member.isDraining)) { // else a drained one resumes
            heirs.removeIf(member -> member.isDraining);
        }
        return heirs;
    }

    /**
     * Makes the first heir the owner, and the second the backup. Backups of earlier operations may still be under way.
     */
    private void migrate(SimulatedMember master, int key, List<SimulatedMember> heirs) {
        List<SimulatedMember> from = master.view.replicas().get(key);
        List<SimulatedMember> to = heirs.stream().limit(2).toList();
        List<SimulatedMember> participants =
                Stream.concat(from.stream(), to.stream()).toList();
        if (to.isEmpty() || to.equals(from) || !agree(master, participants)) {
            return;
        }
        SimulatedReplica source = from.isEmpty() ? new SimulatedReplica(key) : from.get(0).replicas[key];
        for (SimulatedMember heir : to) {
            if (from.indexOf(heir) != to.indexOf(heir)) {
                heir.replicas[key] = source.copy();
            }
        }
        publish(master, master.view.withReplicas(key, to), participants);
    }

    /** Whether members have the view of their master, and all reach each other. */
    private boolean agree(SimulatedMember master, List<SimulatedMember> members) {
        return master.isAlive
                && members.stream()
                        .allMatch(member -> member.isAlive
                                && member.view.equals(master.view)
                                && world.network.connects(master.instance, member.instance)
                                && members.stream()
                                        .allMatch(other -> world.network.reaches(member.instance, other.instance)));
    }

    private void dismissLeavers(SimulatedMember master) {
        for (SimulatedMember member : master.view.members()) {
            if (member.isLeaving
                    && agree(master, List.of(member))
                    && (heirs(master).isEmpty()
                            || master.view.replicas().stream().noneMatch(holders -> holders.contains(member)))) {
                member.isAlive = false;
                publish(master, master.view.without(member::equals), List.of());
            }
        }
    }
}
