package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.member.transport.BackupPolicy;
import dev.dispatch.engine.shard.SaveLog;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.save.RejectedWorker;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.ShardBytes;
import java.util.List;
import java.util.Map.Entry;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A step of a save. Unlike a {@link ShardOperation}, it also runs on a shard whose load the store has yet to confirm.
 */
public interface SaveCommand<R> extends EntryProcessor<Integer, Shard, @Nullable R> {

    @Nullable
    R run(Shard shard);

    /** Answers null if the shard does not exist. */
    @Override
    default @Nullable R process(Entry<Integer, @Nullable Shard> entry) {
        Shard shard = entry.getValue();
        return shard != null ? run(shard) : null;
    }

    /**
     * Asks for the summary of a shard.
     *
     * @param cache see {@link SaveLog#cacheWhileSaved}. It does not travel to another process
     */
    record Summarize(@Nullable AtomicReference<SaveLog.@Nullable Summary> cache)
            implements SaveCommand<SaveLog.Summary>, ReadOnly {
        public Summarize() {
            this(null);
        }

        @Override
        public SaveLog.Summary run(Shard shard) {
            SaveLog.Summary summary = shard.summary();
            if (cache != null) {
                shard.saveLog().cacheWhileSaved(summary, cache);
            }
            return summary;
        }
    }

    record MeasureHeap() implements SaveCommand<ShardBytes>, ReadOnly {
        @Override
        public ShardBytes run(Shard shard) {
            return shard.bytes();
        }
    }

    /** Begins a save. The backups replay this command, so the answer has a version that they have confirmed. */
    record TakeCheckpoint(List<RejectedWorker> rejections) implements SaveCommand<ShardCheckpoint> {
        @Override
        public @Nullable ShardCheckpoint run(Shard shard) {
            shard.saveLog().reject(rejections);
            return shard.checkpoint();
        }

        @Override
        public EntryProcessor<Integer, Shard, @Nullable ShardCheckpoint> getBackupProcessor() {
            return new RecordCheckpoint(rejections);
        }
    }

    /** A {@link TakeCheckpoint} at a backup, which needs the version but not the workers. */
    record RecordCheckpoint(List<RejectedWorker> rejections) implements SaveCommand<ShardCheckpoint> {
        @Override
        public @Nullable ShardCheckpoint run(Shard shard) {
            shard.saveLog().reject(rejections);
            shard.saveLog().recordCheckpoint();
            return null;
        }
    }

    /** See {@link Shard#compare}. */
    record Compare(ShardVersion known, ShardVersion found, long epoch) implements SaveCommand<Compared>, BackupPolicy {
        @Override
        public Compared run(Shard shard) {
            return new Compared(shard.compare(known, found, epoch));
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
        public SaveLog.Summary run(Shard shard) {
            shard.queueDeferredChanges();
            return shard.summary();
        }
    }

    /** Makes the next save write all workers of the shard. */
    record RequireFullSave() implements SaveCommand<Boolean> {
        @Override
        public Boolean run(Shard shard) {
            shard.saveLog().requireFullSave();
            return true;
        }
    }

    /** Queues workers again whose rows the store has refused. */
    record RetryRejected() implements SaveCommand<Boolean> {
        @Override
        public Boolean run(Shard shard) {
            shard.retryRejected();
            return true;
        }
    }

    /** Removes a shard, so that it is loaded again. A late copy of this command leaves a later load alone. */
    record Unload(long load) implements EntryProcessor<Integer, Shard, Boolean> {
        @Override
        public Boolean process(Entry<Integer, @Nullable Shard> entry) {
            Shard shard = entry.getValue();
            if (shard != null && shard.saveLog().loadId() == load) {
                shard.discard();
                entry.setValue(null);
            }
            return true;
        }
    }
}
