/**
 * The values that shards keep, receive and answer with. None of them changes a shard.
 *
 * <p>{@link WorkerEntry} is what a shard knows of a worker. A {@link Poll} fetches turns, and delivers each
 * {@link TurnResult}. A {@link ShardCheckpoint} carries changes to the store, and a {@link ShardVersion} says which
 * changes the store has.
 */
@NullMarked
package dev.dispatch.engine.model.value;

import org.jspecify.annotations.NullMarked;
