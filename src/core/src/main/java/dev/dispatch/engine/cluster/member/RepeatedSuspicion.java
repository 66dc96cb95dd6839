package dev.dispatch.engine.cluster.member;

import com.hazelcast.cluster.Member;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.spi.properties.ClusterProperty;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.springframework.scheduling.support.DelegatingErrorHandlingRunnable;
import org.springframework.scheduling.support.TaskUtils;

/**
 * Suspects members again that stay silent.
 *
 * <p>Hazelcast 5.7 suspects a silent member once. A member that suspects all older ones becomes the master. Hazelcast checks this when it
 * suspects a member, but not when a delayed member list removes the last older member that is not suspected. The member then waits
 * forever for its lost master, and refuses to merge with the other members.
 */
final class RepeatedSuspicion implements Runnable {
    private final Node node;
    private final long timeout;
    private Set<Member> silentBefore = Set.of();

    private RepeatedSuspicion(Node node) {
        this.node = node;
        this.timeout = node.getProperties().getMillis(ClusterProperty.MAX_NO_HEARTBEAT_SECONDS);
    }

    /** Checks the members of {@code node} as long as it runs. */
    static void schedule(Node node) {
        RepeatedSuspicion check = new RepeatedSuspicion(node);
        var unused = node.getNodeEngine()
                .getExecutionService()
                .scheduleWithRepetition(
                        new DelegatingErrorHandlingRunnable(check, TaskUtils.LOG_AND_SUPPRESS_ERROR_HANDLER),
                        check.timeout,
                        check.timeout,
                        TimeUnit.MILLISECONDS);
    }

    /** Suspects only members that were silent in two checks in a row. After a freeze of this process, all members seem silent at first. */
    @Override
    public void run() {
        ClusterServiceImpl cluster = node.getClusterService();
        Set<Member> silent = cluster.getMembers().stream()
                .filter(member -> !member.localMember() && isSilent(cluster, member))
                .collect(Collectors.toSet());
        if (cluster.isJoined() && !cluster.isMaster()) {
            silent.stream()
                    .filter(silentBefore::contains)
                    .forEach(member -> cluster.suspectMember(member, "it is still silent", false));
        }
        silentBefore = silent;
    }

    private boolean isSilent(ClusterServiceImpl cluster, Member member) {
        long heard = cluster.getClusterHeartbeatManager().getLastHeartbeatTime(member);
        return cluster.getClusterTime() - heard > timeout;
    }
}
