package dev.dispatch.engine.spring.lifecycle;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.worker.Workers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which kinds and jobs each instance has, from the attributes of its Hazelcast member. Thread-safe, except that
 * only one thread may call {@link #refresh} and {@link #foreign}.
 */
final class KindDirectory {
    /**
     * The settings of a kind that also matter at an instance which takes none of its turns.
     *
     * @param stateType the fingerprint of the type of its states
     */
    record Description(
            String name,
            long timeoutMillis,
            long keepEndedMillis,
            int maxMessages,
            boolean isRecurring,
            String stateType) {
        static Description of(WorkerKind<?> kind) {
            return new Description(
                    kind.name(),
                    kind.settings().timeout().toMillis(),
                    kind.settings().keepEnded().toMillis(),
                    kind.settings().maxMessages(),
                    kind.isRecurring(),
                    kind.codec().fingerprint());
        }

        /** One line of the attribute. */
        private String format() {
            return name + "\t" + timeoutMillis + "\t" + keepEndedMillis + "\t" + maxMessages + "\t" + isRecurring + "\t"
                    + stateType;
        }

        private static Description parse(String line) {
            String[] fields = line.split("\t", -1);
            return new Description(
                    fields[0],
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[2]),
                    Integer.parseInt(fields[3]),
                    Boolean.parseBoolean(fields[4]),
                    fields[5]);
        }
    }

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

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

    static void publish(Config config, List<Description> kinds, Set<String> jobs) {
        config.getMemberAttributeConfig()
                .setAttribute(
                        MemberConfig.KINDS,
                        kinds.stream().map(Description::format).collect(Collectors.joining("\n")));
        config.getMemberAttributeConfig().setAttribute(MemberConfig.JOBS, String.join("\n", new TreeSet<>(jobs)));
    }

    /** The kinds whose Worker beans an instance has. */
    private static Stream<Description> kindsOf(Member member) {
        return names(member, MemberConfig.KINDS).stream().map(Description::parse);
    }

    /** Cheaper than {@link #kindsOf}, because each kind asks this every few seconds. */
    static boolean hasKind(Member member, String kind) {
        String lines = member.getAttributes().getOrDefault(MemberConfig.KINDS, "");
        return lines.startsWith(kind + "\t") || lines.contains("\n" + kind + "\t");
    }

    Map<UUID, List<String>> jobsByInstance() {
        return takingTurns().collect(Collectors.toMap(Member::getUuid, member -> names(member, MemberConfig.JOBS)));
    }

    private static List<String> names(Member member, String attribute) {
        return member.getAttributes().getOrDefault(attribute, "").lines().toList();
    }

    /** The processes of the instances that run a kind, the youngest last. */
    List<UUID> processesWith(String kind) {
        return takingTurns()
                .filter(member -> hasKind(member, kind))
                .map(MemberConfig::processOf)
                .toList();
    }

    /** Whether an instance has a kind with another type of states. An instance that only calls writes states too. */
    boolean hasOtherStateType(String kind, String stateType) {
        return cluster.getMembers().stream()
                .flatMap(member -> names(member, MemberConfig.KINDS).stream())
                .filter(line -> line.startsWith(kind + "\t"))
                .anyMatch(line -> !Description.parse(line).stateType().equals(stateType));
    }

    /** Logs a warning for each present or future instance that lacks a kind or a job of this instance. */
    void warnOfMissingKinds() {
        cluster.addMembershipListener(new MembershipAdapter() {
            @Override
            public void memberAdded(MembershipEvent event) {
                warnOfKindsMissingAt(event.getMember());
            }
        });
        cluster.getMembers().forEach(this::warnOfKindsMissingAt);
    }

    private void warnOfKindsMissingAt(Member other) {
        if (MemberConfig.isCallerOnly(other)) {
            return;
        }
        kindsOf(cluster.getLocalMember())
                .map(Description::name)
                .filter(kind -> !hasKind(other, kind))
                .forEach(kind -> log.warn(
                        "The instance at {} has no Worker bean {}; the turns of its share of these workers wait until it stops or is drained",
                        other.getAddress(),
                        kind));
        List<String> jobs = new ArrayList<>(names(cluster.getLocalMember(), MemberConfig.JOBS));
        jobs.removeAll(names(other, MemberConfig.JOBS));
        if (!jobs.isEmpty()) {
            log.warn(
                    "The instance at {} lacks the @Recurring jobs {}; those that it owns wait until it stops or is drained",
                    other.getAddress(),
                    String.join(", ", jobs));
        }
    }

    private Stream<Member> takingTurns() {
        return cluster.getMembers().stream().filter(member -> !MemberConfig.isCallerOnly(member));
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
                .filter(member -> isListed.test(MemberConfig.processOf(member)))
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
        return kindsOf(member).filter(kind -> !hasKind(cluster.getLocalMember(), kind.name()));
    }
}
