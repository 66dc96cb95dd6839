package dev.dispatch.engine.boot;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import dev.dispatch.engine.boot.KindDirectory.Description;
import dev.dispatch.grid.member.MemberConfig;
import dev.dispatch.worker.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the kinds and jobs of an instance as attributes of its Hazelcast member, and reads those of other members.
 */
record MemberKinds(Cluster cluster) {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    static void publish(Config config, List<Description> kinds, Set<String> jobs) {

        config.getMemberAttributeConfig()
                .setAttribute(
                        MemberConfig.KINDS,
                        kinds.stream().map(Description::format).collect(Collectors.joining("\n")));
        config.getMemberAttributeConfig().setAttribute(MemberConfig.JOBS, String.join("\n", new TreeSet<>(jobs)));
    }

    /** The kinds whose Worker beans an instance has. */
    static List<String> of(Member member) {
        return names(member, MemberConfig.KINDS).stream()
                .map(line -> line.split("\t", 2)[0])
                .toList();
    }

    Map<UUID, List<String>> jobsByMember() {
        return takingTurns().collect(Collectors.toMap(Member::getUuid, member -> names(member, MemberConfig.JOBS)));
    }

    private static List<String> names(Member member, String attribute) {
        return member.getAttributes().getOrDefault(attribute, "").lines().toList();
    }

    /** The processes of the instances that run a kind, the youngest last. */
    List<UUID> processesWith(String kind) {
        return takingTurns()
                .filter(member -> of(member).contains(kind))
                .map(member -> UUID.fromString(member.getAttribute(MemberConfig.PROCESS)))
                .toList();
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
        of(cluster.getLocalMember()).stream()
                .filter(kind -> !of(other).contains(kind))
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
}
