package dev.dispatch.engine.boot;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.grid.member.MemberConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Learns the kinds that only other instances have, from the attributes of their members. Not thread-safe, except for
 * {@link #hasForeignKinds}.
 */
final class KindDirectory {
    /** The settings of a kind that also matter at an instance which takes none of its turns. */
    record Description(String name, long timeoutMillis, long keepEndedMillis, int maxMessages, boolean isRecurring) {
        static Description of(WorkerKind<?> kind) {
            return new Description(
                    kind.name(),
                    kind.settings().timeout().toMillis(),
                    kind.settings().keepEnded().toMillis(),
                    kind.settings().maxMessages(),
                    kind.isRecurring());
        }

        /** One line of the attribute that {@link MemberKinds} publishes. */
        String format() {
            return name + "\t" + timeoutMillis + "\t" + keepEndedMillis + "\t" + maxMessages + "\t" + isRecurring;
        }

        private static Description parse(String line) {
            String[] fields = line.split("\t", -1);
            return new Description(
                    fields[0],
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[2]),
                    Integer.parseInt(fields[3]),
                    Boolean.parseBoolean(fields[4]));
        }
    }

    private final Cluster cluster;
    private final Predicate<UUID> isListed;
    private final Set<Member> admitted = new HashSet<>();

    /**
     * {@code isListed} says whether a process is on the member list. Until then, another cluster on the same database
     * may still run its kinds.
     */
    KindDirectory(Cluster cluster, Predicate<UUID> isListed) {
        this.cluster = cluster;
        this.isListed = isListed;
    }

    boolean hasForeignKinds() {
        return cluster.getMembers().stream()
                .flatMap(this::foreignKinds)
                .findAny()
                .isPresent();
    }

    /**
     * Admits the members that are listed, and forgets those that have left. Returns false if a member with a foreign
     * kind is not admitted yet.
     */
    boolean refresh() {
        Set<Member> members = cluster.getMembers();
        admitted.retainAll(members);
        members.stream()
                .filter(member -> isListed.test(UUID.fromString(member.getAttribute(MemberConfig.PROCESS))))
                .forEach(admitted::add);
        return members.stream()
                .allMatch(member -> admitted.contains(member)
                        || foreignKinds(member).findAny().isEmpty());
    }

    /** The kinds that this instance lacks, by name. If instances differ, the longest retention wins. */
    Map<String, Description> foreign() {
        return admitted.stream()
                .flatMap(this::foreignKinds)
                .collect(Collectors.toMap(
                        Description::name, kind -> kind, (a, b) -> a.keepEndedMillis() < b.keepEndedMillis() ? b : a));
    }

    private Stream<Description> foreignKinds(Member member) {
        List<String> own = MemberKinds.of(cluster.getLocalMember());
        return member.getAttributes()
                .getOrDefault(MemberConfig.KINDS, "")
                .lines()
                .filter(line -> line.contains("\t")) // an older version has only names
                .map(Description::parse)
                .filter(kind -> !own.contains(kind.name()));
    }
}
