package dev.dispatch.engine.cluster.member.internals;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeState;

/** Tells whether the local member is shutting down, which the public interface of Hazelcast does not. */
public final class MemberShutdownState {
    private final Node node;

    /** The member must be running. */
    public MemberShutdownState(HazelcastInstance hazelcast) {
        node = HazelcastInternals.node(hazelcast);
    }

    /** Whether the shutdown has begun. After an {@link OutOfMemoryError}, no lifecycle event says so. */
    public boolean isLeaving() {
        return node.getState() != NodeState.ACTIVE;
    }
}
