/** What the commit loop and a shard tell each other. A {@link ShardCheckpoint} carries changes to the store. */
@NullMarked
package dev.dispatch.engine.shard.save;

import org.jspecify.annotations.NullMarked;
