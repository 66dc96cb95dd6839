package dev.dispatch.grid.member;

import com.hazelcast.cluster.Member;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.spi.properties.ClusterProperty;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Suspects members again that stay silent.
 *
 * <p>Hazelcast 5.7 suspects a silent member once. A member that suspects all older ones becomes the master. Hazelcast checks this when it
 * suspects a member, but not when a delayed member list removes the last older member that is not suspected. The member then waits
 * forever for its lost master, and refuses to merge with the other members.
 */
final class SilentMemberCheck implements Runnable {
    private final Node node;

    private Set<Member> silentBefore = Set.of();

    SilentMemberCheck(Node node) {
        this.node = node;
    }

    /** How long a member may be silent. Also the interval of the checks. */
    static Duration timeout(Node node) {
        return Duration.ofMillis(node.getProperties().getMillis(ClusterProperty.MAX_NO_HEARTBEAT_SECONDS));
    }

    /** Suspects only members that were silent in two checks in a row. After a freeze of this process, all members seem silent at first. */
    @Override
    public void run() {
        ClusterServiceImpl cluster = node.getClusterService();
        Set<Member> silent = silentFor(timeout(node), node);
        if (cluster.isJoined() && !cluster.isMaster()) {
            silent.stream()
                    .filter(silentBefore::contains)
                    .forEach(member -> cluster.suspectMember(member, "it is still silent", false));
        }
        silentBefore = silent;
    }

    static Set<Member> silentFor(Duration time, Node node) {
        ClusterServiceImpl cluster = node.getClusterService();
        long limit = cluster.getClusterTime() - time.toMillis();
        return cluster.getMembers().stream()
                .filter(member -> !member.localMember()
                        && cluster.getClusterHeartbeatManager().getLastHeartbeatTime(member) < limit)
                .collect(Collectors.toSet());
    }
}
