package dev.dispatch.engine.cluster.shards;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import dev.dispatch.engine.shard.Shard;
import org.jspecify.annotations.Nullable;

/** Merges shards after a split brain. Without state, and public because Hazelcast creates it by name. */
public class ShardMergePolicy implements SplitBrainMergePolicy<Object, MergingValue<Object>, Object> {
    @Override
    public Object merge(MergingValue<Object> merging, @Nullable MergingValue<Object> existing) {
        Object other = merging.getDeserializedValue();

        return existing == null ? other : Shard.merge((Shard) existing.getDeserializedValue(), (Shard) other);
    }

    @Override
    public void writeData(ObjectDataOutput out) {}

    @Override
    public void readData(ObjectDataInput in) {}
}
