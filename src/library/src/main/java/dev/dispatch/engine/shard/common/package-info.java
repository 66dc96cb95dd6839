/** The names, ids and sizes that all parts of a shard use. */
@NullMarked
package dev.dispatch.engine.shard.common;

import org.jspecify.annotations.NullMarked;
