package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.shard.Shard;
import java.util.Map.Entry;
import org.jspecify.annotations.Nullable;

/** Answers the {@link Committer#heapShortage} of the owner if the shard is missing; else null. */
public final class FindHeapShortage
        implements EntryProcessor<Integer, Shard, @Nullable String>, ReadOnly, HazelcastInstanceAware {

    private static final long serialVersionUID = 1;

    private transient volatile @Nullable Committer committer;

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        committer = Committer.of(member);
    }

    @Override
    public @Nullable String process(Entry<Integer, @Nullable Shard> entry) {
        Committer owner = committer;
        return owner != null && entry.getValue() == null ? owner.heapShortage() : null;
    }
}
