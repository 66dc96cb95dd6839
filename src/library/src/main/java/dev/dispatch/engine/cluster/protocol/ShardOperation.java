package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.shard.Shard;
import java.util.Map.Entry;
import org.jspecify.annotations.Nullable;

/**
 * A timed command, a query or a poll, which the owner of a shard executes. The backups replay all but queries. If the
 * shard is not loaded, it does nothing, and answers null. Several partition threads may share one instance, and it may
 * arrive before the application context is ready, so it has no mutable state and looks up no beans.
 *
 * <p>These rules hold for all code that touches a shard:
 *
 * <ul>
 *   <li>A shard belongs to its partition thread. Access it only by an operation: no {@code get}, predicate, index or
 *       entry listener.
 *   <li>An operation gives the same result on every replica. It uses no clock, locale, hash order or random source but
 *       its arguments.
 *   <li>Change a worker only by an event of {@code WorkerLifecycle}.
 *   <li>Each change of a stored shard must move its version, or a stale copy would look current.
 *   <li>Check first, then change: after an exception, no backup is sent.
 *   <li>{@code Shards.submit} with one key waits for the backups, unless a {@code BackupPolicy} skips that wait. With a
 *       set of keys, it never waits.
 *   <li>An answer shares nothing mutable with its shard, because a caller in the same process gets no copy.
 *   <li>Loops and Hazelcast's callbacks never wait for another member.
 *   <li>Components of records are wire format. Merge policies travel by class name, and so do the exceptions that
 *       {@code MemberConfig} allows.
 * </ul>
 *
 * <p>The engine keeps these invariants:
 *
 * <ul>
 *   <li>A change and its replay leave in the same run of the transport's lane. Otherwise a copy of the shard could
 *       overtake the replay.
 *   <li>The backups confirm an attempt before it begins, and a checkpoint before its commit.
 *   <li>The backups replay the owner's decision, including a refusal, because a backup may have missed any earlier
 *       change.
 *   <li>An effect is one change together with its command id, its receipt or its removed message.
 *   <li>The store gets only the versions of checkpoints.
 *   <li>An answer counts only if the permit has been granted ever since the request.
 *   <li>A former owner delivers its results, but gets no turns.
 * </ul>
 */
public interface ShardOperation<R> extends EntryProcessor<Integer, Shard, @Nullable R> {
    R run(Shard shard);

    @Override
    default @Nullable R process(Entry<Integer, @Nullable Shard> entry) {
        Shard shard = entry.getValue();
        // changed in place: the map holds the object itself, so setting it again is not needed
        return shard == null || !shard.isLoaded() ? null : run(shard);
    }

    /**
     * Creates a shard from the store, unless it exists; answers whether it did. The sender must not use the shard
     * afterwards.
     */
    record LoadShard(Shard loaded) implements EntryProcessor<Integer, Shard, Boolean> {
        @Override
        public Boolean process(Entry<Integer, @Nullable Shard> entry) {
            if (entry.getValue() != null) {
                return false;
            }
            entry.setValue(loaded);
            return true;
        }
    }

    /**
     * Merges a shard of the other half of a split into the present one. Repeating it changes nothing, and always
     * answers true.
     *
     * @param other not changed, and not kept
     */
    record MergeShard(Shard other) implements EntryProcessor<Integer, Shard, Boolean> {
        @Override
        public Boolean process(Entry<Integer, @Nullable Shard> entry) {
            Shard present = entry.getValue();
            entry.setValue(Shard.merge(present == null ? other : present, other));
            return true;
        }
    }
}
