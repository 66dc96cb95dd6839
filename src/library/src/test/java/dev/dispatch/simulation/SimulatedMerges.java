package dev.dispatch.simulation;

import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.protocol.ShardOperation;
import dev.dispatch.engine.shard.Shard;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What only an instance without a store does: after a split, the smaller cluster joins the larger one, and merges its
 * shards into it.
 */
final class SimulatedMerges implements Gate.MergeProgress {

    private static final Comparator<SimulatedMember> RANK = Comparator.<SimulatedMember>comparingInt(
                    master -> master.view.dataMembers().size())
            .thenComparing(master -> master.id);

    int started;

    private final WorkerSimulation world;
    private final SimulatedInstance instance;
    private int unfinished;

    /** The most members that this instance has seen, less those that have left gracefully. */
    private int expected;

    private List<SimulatedMember> members = List.of();

    SimulatedMerges(WorkerSimulation world, SimulatedInstance instance) {
        this.world = world;
        this.instance = instance;
    }

    @Override
    public int started() {
        return started;
    }

    @Override
    public boolean inProgress() {
        return unfinished > 0;
    }

    void noticeView(SimulatedView view) {
        expected -= (int)
                members.stream().filter(old -> old.isLeaving && !view.has(old)).count();
        members = view.members();
        expected = Math.max(expected, members.size());
    }

    boolean isOutnumbered() {
        return 2 * members.size() < expected;
    }

    /** A master looks for a larger cluster. Returns the pause until the next search. */
    long search() {
        SimulatedMember self = instance.member;
        if (self.view.master() == self && !self.missesAny()) {
            world.cluster.masters(self, world.instances).stream()
                    .filter(other -> RANK.compare(other, self) > 0 && !self.view.has(other))
                    .findFirst()
                    .ifPresent(larger -> self.view
                            .members()
                            .forEach(member -> self.send(member, () -> member.instance.merges.mergeInto(larger))));
        }
        return 3_000;
    }

    private void mergeInto(SimulatedMember master) {
        SimulatedMember former = instance.member;
        if (inProgress() || former.isLeaving) {
            return;
        }
        started++;
        unfinished++;
        Map<Integer, SimulatedReplica> copies = new TreeMap<>();
        former.own().forEach(key -> copies.put(key, former.replicas[key].copy()));
        instance.reset(master.instance::equals, () -> {
            unfinished--;
            copies.forEach((key, copy) -> {
                Shard shard = copy.shard();
                for (int times = world.random.nextInt(1, 3); shard != null && times > 0; times--) {
                    unfinished++;
                    send(key, shard);
                }
            });
        });
    }

    private void send(int key, Shard shard) {
        instance.after(world.random.nextInt(1_000), () -> {
            var _ = instance.submit(key, new ShardOperation.MergeShard(shard)).whenComplete((done, failure) -> {
                if (failure == null) {
                    unfinished--;
                } else {
                    send(key, shard);
                }
            });
        });
    }
}
