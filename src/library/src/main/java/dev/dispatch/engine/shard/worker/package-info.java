/** What a shard knows of a worker, and the values that change it. Begin with {@link WorkerEntry}. */
@NullMarked
package dev.dispatch.engine.shard.worker;

import org.jspecify.annotations.NullMarked;
