package dev.dispatch.engine.cluster.member;

import com.hazelcast.cluster.Member;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Removes frozen and cut-off members sooner than Hazelcast 5.7 would. It runs only with a member list, where no instance acts until its side
 * has a new view. It shortens three waits:
 *
 * <ul>
 *   <li>Hazelcast looks for silent members only once a second.
 *   <li>A new master asks all members that it did not suspect yet, and waits 5 s for each one that is lost, too.
 *   <li>A failed migration pauses all migrations for 3 to 6 s, and with them the promotion of backups. A migration fails whenever two members
 *       are lost one after the other.
 * </ul>
 *
 * <p>It repeats each suspicion, so it also does the work of {@link SilentMemberCheck}.
 */
final class FastFailover implements Runnable {

    static final Duration INTERVAL = Duration.ofMillis(200);

    /** A longer gap between two checks is a pause of this process, after which all members seem silent. */
    private static final Duration MAX_GAP = MemberConfig.HEARTBEAT_INTERVAL;

    /** The time in which heartbeats arrive again after such a pause. */
    private static final Duration RECOVERY = MemberConfig.HEARTBEAT_INTERVAL.multipliedBy(2);

    private final Node node;
    private long checkedAt = System.nanoTime();
    private long pausedAt = checkedAt;

    FastFailover(Node node) {
        this.node = node;
    }

    @Override
    public void run() {
        ClusterServiceImpl cluster = node.getClusterService();
        if (cluster == null || !cluster.isJoined()) { // null while the node is constructed
            return;
        }
        Set<Member> silent = SilentMemberCheck.silentMembers(node);
        if (!hasPaused()) { // in this order, as the process can pause at any line
            silent.forEach(member -> cluster.suspectMember(member, "it is silent", true));
        }
        if (cluster.isMaster()) {
            // A master keeps a suspect only while it claims the mastership
            List<Member> suspects =
                    cluster.getMembers().stream().filter(this::isSuspected).toList();
            suspects.forEach(
                    member -> node.getNodeEngine().getOperationService().onEndpointLeft(member.getAddress()));
            if (suspects.isEmpty() && hasLostOwners()) {
                node.partitionService.resumeMigration();
            }
        }
    }

    private boolean hasPaused() {
        long now = System.nanoTime();
        if (now - checkedAt > MAX_GAP.toNanos()) {
            pausedAt = now;
        }
        checkedAt = now;
        return now - pausedAt < RECOVERY.toNanos();
    }

    /** Hazelcast only tells whether a member was ever suspected. One that was cleared has a connection again. */
    private boolean isSuspected(Member member) {
        return node.getClusterService().getClusterJoinManager().hasMemberLeft(member.getUuid())
                && node.getServer()
                                .getConnectionManager(EndpointQualifier.MEMBER)
                                .get(member.getAddress())
                        == null;
    }

    private boolean hasLostOwners() {
        return !node.partitionService.areMigrationTasksAllowed()
                && Stream.of(node.partitionService.getInternalPartitions())
                        .map(partition -> partition.getOwnerReplicaOrNull())
                        .anyMatch(owner ->
                                owner == null || node.getClusterService().getMember(owner.uuid()) == null);
    }
}
