/**
 * Reaches the shards from any instance. Begin with {@link ReplicatingClient}. The commands are in
 * {@code cluster.protocol}.
 */
@NullMarked
package dev.dispatch.engine.cluster.shards;

import org.jspecify.annotations.NullMarked;
