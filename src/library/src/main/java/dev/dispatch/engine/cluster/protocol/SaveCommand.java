package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.member.transport.BackupPolicy;
import dev.dispatch.engine.model.SaveLog;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.RejectedWorker;
import dev.dispatch.engine.model.value.RosterBytes;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import java.util.List;
import java.util.Map.Entry;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A step of a save. Unlike a {@link RosterOperation}, it also runs on a roster whose load the store has yet to confirm.
 */
public interface SaveCommand<R> extends EntryProcessor<Integer, WorkerRoster, @Nullable R> {

    @Nullable
    R run(WorkerRoster roster);

    /** Answers null if the roster does not exist. */
    @Override
    default @Nullable R process(Entry<Integer, @Nullable WorkerRoster> entry) {
        WorkerRoster roster = entry.getValue();
        return roster != null ? run(roster) : null;
    }

    /**
     * Asks for the summary of a roster.
     *
     * @param cache see {@link SaveLog#cacheWhileSaved}. It does not travel to another process
     */
    record Summarize(@Nullable AtomicReference<SaveLog.@Nullable Summary> cache)
            implements SaveCommand<SaveLog.Summary>, ReadOnly {
        public Summarize() {
            this(null);
        }

        @Override
        public SaveLog.Summary run(WorkerRoster roster) {
            SaveLog.Summary summary = roster.summary();
            if (cache != null) {
                roster.saveLog().cacheWhileSaved(summary, cache);
            }
            return summary;
        }
    }

    record MeasureHeap() implements SaveCommand<RosterBytes>, ReadOnly {
        @Override
        public RosterBytes run(WorkerRoster roster) {
            return roster.bytes();
        }
    }

    /** Begins a save. The backups replay this command, so the answer has a mark that they have confirmed. */
    record TakeCheckpoint(List<RejectedWorker> rejections) implements SaveCommand<RosterCheckpoint> {
        @Override
        public @Nullable RosterCheckpoint run(WorkerRoster roster) {
            roster.saveLog().reject(rejections);
            return roster.checkpoint();
        }

        @Override
        public EntryProcessor<Integer, WorkerRoster, @Nullable RosterCheckpoint> getBackupProcessor() {
            return new RecordCheckpoint(rejections);
        }
    }

    /** A {@link TakeCheckpoint} at a backup, which needs the mark but not the workers. */
    record RecordCheckpoint(List<RejectedWorker> rejections) implements SaveCommand<RosterCheckpoint> {
        @Override
        public @Nullable RosterCheckpoint run(WorkerRoster roster) {
            roster.saveLog().reject(rejections);
            roster.saveLog().recordCheckpoint();
            return null;
        }
    }

    /** See {@link WorkerRoster#compare}. */
    record Compare(Mark known, Mark found, long epoch) implements SaveCommand<Compared>, BackupPolicy {
        @Override
        public Compared run(WorkerRoster roster) {
            return new Compared(roster.compare(known, found, epoch));
        }

        /** A backup is compared again before it takes over. */
        @Override
        public boolean awaitsBackups() {
            return false;
        }
    }

    record Compared(SaveLog.Comparison result) {}

    /** Queues the results that were left to a later save, because their workers take turns often. */
    record QueueDeferredChanges() implements SaveCommand<SaveLog.Summary> {
        @Override
        public SaveLog.Summary run(WorkerRoster roster) {
            roster.queueDeferredChanges();
            return roster.summary();
        }
    }

    /** Makes the next save write all workers of the roster. */
    record RequireFullSave() implements SaveCommand<Boolean> {
        @Override
        public Boolean run(WorkerRoster roster) {
            roster.saveLog().requireFullSave();
            return true;
        }
    }

    /** Queues workers again whose rows the store has refused. */
    record RetryRejected() implements SaveCommand<Boolean> {
        @Override
        public Boolean run(WorkerRoster roster) {
            roster.retryRejected();
            return true;
        }
    }

    /** Removes a roster, so that it is loaded again. A late copy of this command leaves a later load alone. */
    record Unload(long load) implements EntryProcessor<Integer, WorkerRoster, Boolean> {
        @Override
        public Boolean process(Entry<Integer, @Nullable WorkerRoster> entry) {
            WorkerRoster roster = entry.getValue();
            if (roster != null && roster.saveLog().loadId() == load) {
                roster.discard();
                entry.setValue(null);
            }
            return true;
        }
    }
}
