package dev.dispatch.engine.cluster.member.internals;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.instance.impl.Node;

/**
 * Drops the copy of the partition table that Hazelcast 5.7 keeps forever for each lost member. Only the persistence of
 * Hazelcast Enterprise reads such a copy.
 */
final class PartitionSnapshotCleanup extends MembershipAdapter {
    private final Node node;

    PartitionSnapshotCleanup(Node node) {
        this.node = node;
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        node.partitionService
                .getPartitionStateManager()
                .removeSnapshot(event.getMember().getUuid());
    }
}
