package dev.dispatch.simulation;

import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The entry of a roster at its owner or backup. */
final class SimulatedReplica {

    final Map.Entry<Integer, @Nullable WorkerRoster> entry;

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

    static WorkerRoster copy(WorkerRoster roster) {
        return WorkerRoster.of(roster.snapshot());
    }

    SimulatedReplica copy() {
        SimulatedReplica copy = new SimulatedReplica(entry.getKey());
        WorkerRoster roster = roster();
        copy.entry.setValue(roster == null ? null : copy(roster));
        copy.version = version;
        copy.isComplete = isComplete;
        copy.journal = journal;
        return copy;
    }

    @Nullable
    WorkerRoster roster() {
        return entry.getValue();
    }

    List<WorkerSnapshot> workers() {
        WorkerRoster roster = roster();
        return roster == null ? List.of() : roster.living();
    }
}
