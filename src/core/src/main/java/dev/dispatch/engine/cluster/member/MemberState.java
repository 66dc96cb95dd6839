package dev.dispatch.engine.cluster.member;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeState;

/** What the public interface of Hazelcast does not tell about the local member. */
public final class MemberState {
    private final Node node;

    /** The member must be running. */
    public MemberState(HazelcastInstance hazelcast) {
        node = ((HazelcastInstanceProxy) hazelcast).getOriginal().node;
    }

    /** Whether the shutdown has begun. After an {@link OutOfMemoryError}, no lifecycle event says so. */
    public boolean isLeaving() {
        return node.getState() != NodeState.ACTIVE;
    }
}
