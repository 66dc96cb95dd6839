package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.save.RejectedWorker;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.session.WaitListener;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The table that the commit loop loads and saves, in which each save is a compare-and-set. Only that loop calls it.
 * Every method can throw a {@link StoreException}. The simulator has an implementation of its own.
 */
public interface FencedTable {
    /**
     * How long after its end a worker is still loaded, as a tombstone. No late command, save or merge needs an older
     * tombstone.
     */
    long ENDS_MILLIS = 3_600_000;

    /** What came of a {@link #commit}. Unless it is {@link Committed}, nothing was written. */
    sealed interface Outcome {}

    record Committed() implements Outcome {}

    /** The member list has another epoch. */
    record StaleEpoch() implements Outcome {}

    /** The store has another version for at least one of the shards. */
    record StaleVersion() implements Outcome {}

    /** The database refuses these rows. */
    record Rejected(Map<ShardId, List<RejectedWorker>> rows) implements Outcome {}

    /** Work that no save depends on. The commit loop runs it in small batches, after its saves. */
    interface Cleanup {
        /**
         * Deletes at most so many expired rows, and returns whether work is left. {@code loaded} are the shards of this
         * instance.
         */
        boolean runBatch(Set<ShardId> loaded, int rows, long now);
    }

    Database database();

    /** Creates or upgrades the tables, or refuses the store. Called again after each failure. */
    void open();

    /** How many rows to save at once. */
    int batchSize();

    /** The latest worker of a name, alive or not. */
    Optional<WorkerSnapshot> find(ShardId shard, String name);

    List<Cleanup> cleanups();

    void reportWaitsTo(WaitListener listener);

    /** The committed version of each of these shards; {@link ShardVersion#NONE} if the store has none. */
    Map<ShardId, ShardVersion> versions(Set<ShardId> shards);

    /**
     * Fills empty shards with their workers and messages. Holds the workers that must wait for their rows of the
     * outbox. Passes on complete shards after each page, perhaps none. The receiver may use this table. The pages need
     * not be consistent, because the first save of a shard checks its version.
     */
    void fill(Map<ShardId, Shard> empty, long now, Consumer<Map<ShardId, Shard>> receiver);

    /** Estimates the heap for a shard without loading it. */
    long heapBytes(ShardId shard);

    /**
     * Writes all checkpoints in one transaction, or none. After a {@link StoreException}, the transaction may have
     * committed, or may still commit.
     *
     * @param epoch the epoch that the member list must have at the commit; 0 if there is no list
     * @param now the time of the end for living rows whose worker is missing in a full checkpoint
     */
    Outcome commit(long epoch, Map<ShardId, ShardCheckpoint> checkpoints, long now);
}
