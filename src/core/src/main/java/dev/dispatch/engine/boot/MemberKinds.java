package dev.dispatch.engine.boot;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the kinds of an instance as an attribute of its Hazelcast member, and reads those of other members. */
record MemberKinds(Cluster cluster) {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    static void publish(Config config, Set<String> kinds) {
        config.getMemberAttributeConfig().setAttribute(MemberConfig.KINDS, String.join("\n", kinds));
    }

    /** The kinds whose Worker beans an instance has. */
    static List<String> of(Member member) {
        return member.getAttributes()
                .getOrDefault(MemberConfig.KINDS, "")
                .lines()
                .toList();
    }

    /** The processes of the instances that have a kind, the youngest last. */
    List<UUID> processesWith(String kind) {
        return cluster.getMembers().stream()
                .filter(member -> of(member).contains(kind))
                .map(member -> UUID.fromString(member.getAttribute(MemberConfig.PROCESS)))
                .toList();
    }

    /** Logs a warning for each present or future instance that lacks a kind of this instance. */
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
        of(cluster.getLocalMember()).stream()
                .filter(kind -> !of(other).contains(kind))
                .forEach(kind -> log.warn(
                        "The instance at {} has no Worker bean {}; the turns of its share of these workers wait until it stops or is drained",
                        other.getAddress(),
                        kind));
    }
}
