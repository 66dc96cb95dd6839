package dev.dispatch.engine.shard;

import dev.dispatch.engine.shard.memory.NameIndex;
import dev.dispatch.engine.shard.memory.ProcessedCommands;
import dev.dispatch.engine.shard.memory.Tombstones;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds the workers of a shard, and removes them. It keeps the tombstones of those that have ended, and the answers to
 * recent commands, so that neither a merge nor a retry brings a worker back.
 */
final class Population {
    final Tombstones tombstones = new Tombstones();
    final ProcessedCommands processed = new ProcessedCommands();

    private final EntryColumns workers;
    private final ChangeTracker changes;
    private final ShardStatistics statistics;
    private Consumer<WorkerSnapshot> endListener = ended -> {};

    Population(EntryColumns workers, ChangeTracker changes, ShardStatistics statistics) {
        this.workers = workers;
        this.changes = changes;
        this.statistics = statistics;
    }

    void reportEndsTo(Consumer<WorkerSnapshot> listener) {
        endListener = listener;
    }

    void restore(WorkerSnapshot worker) {
        if (worker.isAlive()) {
            workers.add(worker);
        } else {
            statistics.recordEnd(worker);
            tombstones.add(worker);
        }
    }

    /**
     * Enlists the workers whose names are free, and returns their number. Idempotent for each command id.
     *
     * @param newWorker creates a worker from its name and its time of enlistment
     */
    int enlistAbsent(
            UUID command, Collection<String> names, long now, BiFunction<String, Long, WorkerSnapshot> newWorker) {
        Integer answer = processed.answerTo(command);
        if (answer != null) {
            return answer;
        }
        tombstones.expire(now);
        int enlisted = 0;
        for (String name : names) {
            enlisted += enlistIfAbsent(name, now, newWorker) ? 1 : 0;
        }
        return processed.record(command, enlisted);
    }

    /** Enlists one worker, and returns false if the name is taken. See {@link #enlistAbsent}. */
    boolean enlistIfAbsent(String name, long now, BiFunction<String, Long, WorkerSnapshot> newWorker) {
        if (workers.find(name) != NameIndex.ABSENT) {
            return false;
        }
        // Later than the last worker of this name, whose tombstone would otherwise apply to the new worker
        long at = Math.max(now, 1 + tombstones.lastEnlistedAt(name));
        workers.add(newWorker.apply(name, at));
        changes.enlisted(name);
        return true;
    }

    /** Replaces a worker by its tombstone. The worker of the last slot moves into the free one. */
    void end(int slot, WorkerSnapshot.@Nullable Cause cause, long at) {
        WorkerSnapshot ended = workers.asStored(slot).ended(cause, at);
        changes.ended(ended);
        if (cause != null) { // otherwise the last real end of this name stays the latest
            endListener.accept(ended);
            statistics.recordEnd(ended);
        }
        tombstones.add(ended);
        workers.remove(slot);
    }

    /** Drops the tombstones and processed commands that have expired. */
    void expire(long now) {
        tombstones.expire(now);

        processed.expire();
    }

    /** Fills this empty population from the two sides of a split. */
    void merge(Population one, Population other) {
        for (Population side : List.of(one, other)) {
            tombstones.addAll(side.tombstones);
            processed.addAll(side.processed.rows().stream());
        }
        addLiving(one);
        addLiving(other);
    }

    private void addLiving(Population side) {
        for (int from = 0; from < side.workers.size(); from++) {
            String name = side.workers.name[from];
            boolean gone = side.workers.enlistedAt[from] <= tombstones.lastEnlistedAt(name);
            int slot = workers.find(name);
            if (!gone && slot == NameIndex.ABSENT) {
                workers.add(side.workers, from);
            } else if (!gone) {
                workers.merge(slot, side.workers, from);
            }
        }
    }
}
