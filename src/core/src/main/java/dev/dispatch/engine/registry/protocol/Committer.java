package dev.dispatch.engine.registry.protocol;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.Instances;
import org.jspecify.annotations.Nullable;

/** The loop that saves the rosters of this instance, as calls and turns see it. No method blocks, and any thread may call them. */
public interface Committer {

    /** The key of the committer in the user context of its member. */
    String KEY = "dispatch.committer";

    Instances instances();

    /** Says why the store is away, and what that means for calls; null while it answers. */
    @Nullable
    String outage();

    /** Has a roster join the next commit. */
    void requestSave(String kind, int roster);

    /** Has the rows of the outbox applied now. */
    void requestRelay();

    /** Null while the member has none. */
    static @Nullable Committer of(HazelcastInstance member) {
        return (Committer) member.getUserContext().get(KEY);
    }
}
