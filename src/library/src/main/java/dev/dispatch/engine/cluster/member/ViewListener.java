package dev.dispatch.engine.cluster.member;

import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;

/** Runs a task whenever a member has joined or left. */
public record ViewListener(Runnable onChange) implements MembershipListener {
    @Override
    public void memberAdded(MembershipEvent event) {
        onChange.run();
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        onChange.run();
    }
}
