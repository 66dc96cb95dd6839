package dev.dispatch.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hazelcast's member list and partition table, as a master has published them.
 *
 * @param members the oldest first, which is the master
 * @param dataMembers those that are not lite members
 * @param replicas by key: the owner of the shard, then its backup. Both can be missing
 */
record SimulatedView(
        int version,
        List<SimulatedMember> members,
        List<SimulatedMember> dataMembers,
        List<List<SimulatedMember>> replicas) {

    static SimulatedView alone(SimulatedMember member, int shards) {
        return new SimulatedView(0, List.of(member), List.of(), Collections.nCopies(shards, List.of()));
    }

    SimulatedMember master() {
        return members.get(0);
    }

    boolean has(SimulatedMember member) {
        return members.contains(member);
    }

    @Nullable
    SimulatedMember owner(int key) {
        return replicas.get(key).isEmpty() ? null : replicas.get(key).get(0);
    }

    @Nullable
    SimulatedMember backup(int key) {
        return replicas.get(key).size() < 2 ? null : replicas.get(key).get(1);
    }

    SimulatedView withLite(SimulatedMember member) {
        return new SimulatedView(version + 1, plus(members, member), dataMembers, replicas);
    }

    SimulatedView withPromoted(SimulatedMember member) {
        return new SimulatedView(version + 1, members, plus(dataMembers, member), replicas);
    }

    SimulatedView withReplicas(int key, List<SimulatedMember> holders) {
        List<List<SimulatedMember>> table = new ArrayList<>(replicas);
        table.set(key, holders);
        return new SimulatedView(version + 1, members, dataMembers, table);
    }

    /** Removes members. A backup takes the place of its owner. */
    SimulatedView without(Predicate<SimulatedMember> isLost) {
        UnaryOperator<List<SimulatedMember>> rest =
                all -> all.stream().filter(isLost.negate()).toList();
        return new SimulatedView(
                version + 1,
                rest.apply(members),
                rest.apply(dataMembers),
                replicas.stream().map(rest).toList());
    }

    private static List<SimulatedMember> plus(List<SimulatedMember> all, SimulatedMember member) {
        return Stream.concat(all.stream(), Stream.of(member)).toList();
    }

    @Override
    public String toString() {
        return "%s, data %s, shards %s".formatted(members, dataMembers, replicas);
    }
}
