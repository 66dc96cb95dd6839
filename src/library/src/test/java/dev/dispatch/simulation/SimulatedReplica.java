package dev.dispatch.simulation;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The entry of a shard at its owner or backup. */
final class SimulatedReplica {

    final Map.Entry<Integer, @Nullable Shard> entry;

    /** Counts the operations that the owner has sent to its backup. */
    long version;

    /** Whether this backup has applied an operation after a gap, and waits for a full copy. */
    boolean hasGap;

    /**
     * False if Hazelcast has lost acknowledged operations: this copy descends from an empty partition, or from a backup
     * with a gap.
     */
    boolean isComplete;

    Journal journal = Journal.EMPTY;

    SimulatedReplica(int key) {
        this.entry = new AbstractMap.SimpleEntry<>(key, null);
    }

    static Shard copy(Shard shard) {
        return Shard.of(shard.snapshot());
    }

    SimulatedReplica copy() {
        SimulatedReplica copy = new SimulatedReplica(entry.getKey());
        Shard shard = shard();
        copy.entry.setValue(shard == null ? null : copy(shard));
        copy.version = version;
        copy.isComplete = isComplete;
        copy.journal = journal;
        return copy;
    }

    @Nullable
    Shard shard() {
        return entry.getValue();
    }

    List<WorkerSnapshot> workers() {
        Shard shard = shard();
        return shard == null ? List.of() : shard.living();
    }
}
