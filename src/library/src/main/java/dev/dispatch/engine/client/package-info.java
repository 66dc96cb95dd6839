/** Implements {@code Workers}, and carries its calls to the shards; begin with {@code KindWorkers}. */
@NullMarked
package dev.dispatch.engine.client;

import org.jspecify.annotations.NullMarked;
