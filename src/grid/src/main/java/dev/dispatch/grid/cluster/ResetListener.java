package dev.dispatch.grid.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleListener;
import dev.dispatch.grid.member.MemberConfig;
import dev.dispatch.grid.member.MemberReset;
import org.springframework.stereotype.Component;

/**
 * Rejoins the cluster after a {@link MemberReset}, which Hazelcast reports like a merge. Only an application with a
 * store has resets. This listener shares two steps with the {@link MergeListener}, which gets no events there.
 */
@Component
class ResetListener implements LifecycleListener {
    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final Drain drain;
    private final MembershipEvents membership;
    private final MergeListener merges;

    ResetListener(
            HazelcastInstance hazelcast,
            Instances instances,
            Drain drain,
            MembershipEvents membership,
            MergeListener merges) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.drain = drain;
        this.membership = membership;
        this.merges = merges;
    }

    @Override
    public void stateChanged(LifecycleEvent event) {
        if (event.getState() == LifecycleState.MERGING) {
            membership.execute(instances.self()::onReset);
        } else if (event.getState() == LifecycleState.MERGED) {
            rejoin(instances.self());
        }
    }

    private void rejoin(LocalInstance self) {
        merges.reportRejoin();
        drain.wake();
        membership.execute(self::announceAgain);
        Member local = hazelcast.getCluster().getLocalMember();
        boolean isForeign = !MemberConfig.haveSameProtocol(
                local, hazelcast.getCluster().getMembers().iterator().next());
        // The promotion renews the claim. But none comes for a drained instance, or among members of another protocol
        if (isForeign || self.state() == Instance.State.DRAINING || self.state() == Instance.State.DRAINED) {
            membership.execute(merges::renewClaim);
        }
    }
}
