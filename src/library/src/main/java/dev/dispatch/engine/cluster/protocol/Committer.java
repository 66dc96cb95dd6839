package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.Instances;
import org.jspecify.annotations.Nullable;

/**
 * The loop that saves the shards of this instance, as calls and turns see it. No method blocks, and any thread may call
 * them.
 */
public interface Committer {

    /** The key of the committer in the user context of its member. */
    String KEY = "dispatch.committer";

    Instances instances();

    /** Says why the store is away, and what that means for calls; null while it answers. */
    @Nullable
    String outage();

    /** Whether the store has not answered for so long that a call with {@code prefer-stored} goes on without it. */
    boolean isSilent();

    /** Says that shards of this instance wait in the store until the heaps have room; null if none does. */
    @Nullable
    String heapShortage();

    /** The number of the last version that this instance has saved for a shard; 0 before the first. */
    long savedNumber(String kind, int shard);

    /** Adds a shard to the next commit, and wakes the loop. */
    void requestSave(String kind, int shard);

    /** Null while the member has none. */
    static @Nullable Committer of(HazelcastInstance member) {
        return (Committer) member.getUserContext().get(KEY);
    }
}
