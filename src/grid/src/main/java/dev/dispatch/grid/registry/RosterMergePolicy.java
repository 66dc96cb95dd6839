package dev.dispatch.grid.registry;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import dev.dispatch.grid.roster.Roster;
import org.jspecify.annotations.Nullable;

/** Merges rosters after a split brain. Without state, and public because Hazelcast creates it by name. */
public class RosterMergePolicy implements SplitBrainMergePolicy<Object, MergingValue<Object>, Object> {
    @Override
    public Object merge(MergingValue<Object> merging, @Nullable MergingValue<Object> existing) {
        Object other = merging.getDeserializedValue();

        return existing == null ? other : combine(existing.getDeserializedValue(), other);
    }

    protected Object combine(Object present, Object other) {
        return Roster.merge((Roster) present, (Roster) other);
    }

    @Override
    public void writeData(ObjectDataOutput out) {}

    @Override
    public void readData(ObjectDataInput in) {}
}
