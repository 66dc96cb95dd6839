/** Reaches the shards from any instance. Begin with {@link ReplicatingClient}. The commands are in {@code protocol}. */
@NullMarked
package dev.dispatch.engine.cluster;

import org.jspecify.annotations.NullMarked;
