/**
 * Which workers somebody means, and in which order. Java, the console and the test kit all describe that by a
 * {@link dev.dispatch.engine.shard.query.Selection} and an {@link dev.dispatch.engine.shard.query.Order}.
 */
@NullMarked
package dev.dispatch.engine.shard.query;

import org.jspecify.annotations.NullMarked;
