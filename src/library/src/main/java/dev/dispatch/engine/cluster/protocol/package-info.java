/** The wire protocol of shards: commands, queries, answers and their serialization. */
@NullMarked
package dev.dispatch.engine.cluster.protocol;

import org.jspecify.annotations.NullMarked;
