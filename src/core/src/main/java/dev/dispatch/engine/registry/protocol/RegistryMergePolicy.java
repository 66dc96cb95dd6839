package dev.dispatch.engine.registry.protocol;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import dev.dispatch.engine.roster.Roster;
import org.jspecify.annotations.Nullable;

/**
 * Merges rosters after a split brain, and takes the later state of a planned termination. Without state, and public because Hazelcast
 * creates it by name.
 */
public class RegistryMergePolicy implements SplitBrainMergePolicy<Object, MergingValue<Object>, Object> {
    @Override
    public Object merge(MergingValue<Object> merging, @Nullable MergingValue<Object> existing) {
        Object other = merging.getDeserializedValue();
        if (existing == null) {
            return other;
        }
        Object present = existing.getDeserializedValue();
        return present instanceof Roster roster
                ? Roster.merge(roster, (Roster) other)
                : PlannedTermination.later((PlannedTermination) present, (PlannedTermination) other);
    }

    @Override
    public void writeData(ObjectDataOutput out) {}

    @Override
    public void readData(ObjectDataInput in) {}
}
