package dev.dispatch.grid.member;

import com.hazelcast.cluster.Member;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeState;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.server.ServerConnection;
import dev.dispatch.grid.time.Loop;
import dev.dispatch.grid.time.Watchdog;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.scheduling.support.TaskUtils;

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
 * <p>It repeats each suspicion, so it also does the work of {@link SilentMemberCheck}. It checks less often while nothing
 * points to a failure.
 */
final class FastFailover implements ConnectionListener<ServerConnection> {

    private static final Duration INTERVAL = Duration.ofMillis(200);

    private static final Duration MAX_CALM_INTERVAL = Duration.ofSeconds(1);

    /** How long the checks stay frequent after a sign of a failure. */
    private static final Duration ALERT = Duration.ofSeconds(10);

    /** A check that is later than this shows a freeze of this process, after which all members seem silent. */
    private static final Duration MAX_DELAY = MemberConfig.HEARTBEAT_INTERVAL.minus(INTERVAL);

    /** The time in which heartbeats arrive again after such a freeze. */
    private static final Duration RECOVERY = MemberConfig.HEARTBEAT_INTERVAL.multipliedBy(2);

    private final Node node;
    private final Duration timeout;

    // Hazelcast's scheduler would wake several threads for each check
    private final Loop loop =
            new Loop("fast-failover", this::step, INTERVAL.toMillis(), TaskUtils.LOG_AND_SUPPRESS_ERROR_HANDLER);

    private Watchdog watchdog = Watchdog.start(System.nanoTime(), MAX_DELAY);
    private Duration pause = INTERVAL;
    private volatile long alertedAt = System.nanoTime();

    FastFailover(Node node) {
        this.node = node;
        this.timeout = SilentMemberCheck.timeout(node);
    }

    /** Checks until the member has shut down. */
    void start() {
        node.getServer().addConnectionListener(this);
        loop.start();
    }

    @Override
    public void connectionAdded(ServerConnection connection) {}

    @Override
    public void connectionRemoved(ServerConnection connection) {
        boolean wasCalm = isCalm();
        alertedAt = System.nanoTime();
        if (wasCalm) {
            loop.wake();
        }
    }

    private boolean isCalm() {
        return System.nanoTime() - alertedAt > ALERT.toNanos();
    }

    private long step() {
        if (node.getState() == NodeState.SHUT_DOWN) {
            loop.stop();
        } else if (node.getClusterService().isJoined()) {
            check(node.getClusterService());
        }
        return pause.toMillis();
    }

    private void check(ClusterServiceImpl cluster) {
        if (!SilentMemberCheck.silentFor(timeout.dividedBy(2), node).isEmpty()
                || !node.partitionService.areMigrationTasksAllowed()) {
            alertedAt = System.nanoTime();
        }
        pause = isCalm() ? Collections.min(List.of(MAX_CALM_INTERVAL, timeout.dividedBy(5))) : INTERVAL;
        Set<Member> silent = isCalm() ? Set.of() : SilentMemberCheck.silentFor(timeout, node);
        if (!wasJustFrozen()) { // in this order, as the process can freeze at any line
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

    private boolean wasJustFrozen() {
        long now = System.nanoTime();
        watchdog = watchdog.renew(now, pause.plus(MAX_DELAY));
        return now - watchdog.wokeAt() < RECOVERY.toNanos();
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
