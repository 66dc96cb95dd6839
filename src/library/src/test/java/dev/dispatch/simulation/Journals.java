package dev.dispatch.simulation;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.simulation.SimulatedWorkers.Origin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Journal} of each replica and of each checkpoint. It learns of a commit only from the state that a
 * worker has afterwards.
 */
final class Journals {

    private final WorkerSimulation world;

    /** By the stamp of their states. */
    private final Map<Integer, Journal.Step> steps = new HashMap<>();

    private final Map<ShardVersion, Journal> checkpoints = new HashMap<>();

    Journals(WorkerSimulation world) {
        this.world = world;
    }

    /** Notes an attempt that a shard may commit later. */
    void offer(Journal.Step step) {
        steps.put(step.state().stamp(), step);
    }

    /** Null unless this state comes from an attempt that has handled or sent a message. */
    Journal.@Nullable Step step(Origin state) {
        return steps.get(state.stamp());
    }

    /** The steps that have led to a state, the oldest first. */
    List<Journal.Step> lineage(Origin last) {
        List<Journal.Step> lineage = new ArrayList<>();
        for (Origin state = last; state != null; state = state.parent()) {
            Journal.Step step = step(state);
            if (step != null) {
                lineage.add(0, step);
            }
        }
        return lineage;
    }

    /** The journal that the store has together with this version. */
    Journal at(ShardVersion version) {
        return checkpoints.getOrDefault(version, Journal.EMPTY);
    }

    /** Runs an operation at an owner or a backup, and updates the journal of that replica. */
    <R extends @Nullable Object> R process(EntryProcessor<Integer, Shard, R> operation, SimulatedReplica replica) {
        if (world.scenario.targets().isEmpty()) {
            return operation.process(replica.entry);
        }
        Shard before = replica.shard();
        List<WorkerSnapshot> receivers = receivers(replica);
        List<WorkerSnapshot> undoable = receivers.stream()
                .filter(worker -> awaitsFirstMessage(worker, before))
                .toList();
        R result = operation.process(replica.entry);
        Shard after = replica.shard();
        if (after == null) {
            replica.journal = Journal.EMPTY;
        } else if (after == before) {
            receivers.forEach(old -> noticeCommit(old, undoable.contains(old), after, replica));
        } else if (world.scenario.hasStore()) {
            replica.journal = at(after.saveLog().storedVersion());
        } else { // after a merge, only the winning states tell what counts
            replica.journal = new Journal(receivers(replica).stream()
                    .flatMap(worker -> lineage(world.workers.origin(worker)).stream())
                    .toList());
        }
        if (result instanceof ShardCheckpoint checkpoint) {
            checkpoints.put(checkpoint.to(), replica.journal);
        }
        return result;
    }

    private static List<WorkerSnapshot> receivers(SimulatedReplica replica) {
        return replica.workers().stream()
                .filter(worker -> SimulatedReceivers.has(worker.name()))
                .toList();
    }

    private static boolean awaitsFirstMessage(WorkerSnapshot worker, @Nullable Shard shard) {
        return shard != null
                && shard.mailOperations().mailbox(worker.name()).stream().anyMatch(Envelope::hasCreatedWorker);
    }

    /** Only a worker whose first message has not succeeded may go without an end. It has committed nothing then. */
    private void noticeCommit(WorkerSnapshot old, boolean isUndoable, Shard shard, SimulatedReplica replica) {
        WorkerSnapshot worker = shard.find(old.name());
        if (worker == null || worker.enlistedAt() != old.enlistedAt()) {
            Optional<WorkerSnapshot> end = Stream.concat(
                            shard.recentlyEnded().stream(), Stream.ofNullable(shard.lastEnd(old.name())))
                    .filter(ended -> ended.name().equals(old.name()) && ended.enlistedAt() == old.enlistedAt())
                    .reduce((earlier, later) -> later);
            if (end.isEmpty() && isUndoable) {
                return;
            }
            worker = end.orElseThrow();
        }
        for (Origin state : world.workers.committedTogether(world.workers.origin(old), world.workers.origin(worker))) {
            Journal.Step step = step(state);
            if (step != null && state.stamp() != SimulatedWorkers.stamp(old)) {
                world.messages.committed(replica.journal, step);
                replica.journal = replica.journal.plus(step);
            }
        }
    }
}
