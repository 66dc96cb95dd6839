/**
 * What shards remember for operators: the attempts of each worker, the causes of failures, and the last hour in
 * figures.
 */
@NullMarked
package dev.dispatch.engine.shard.history;

import org.jspecify.annotations.NullMarked;
