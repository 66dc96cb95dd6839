/** What the turn loop and a shard tell each other. A {@link Poll} fetches turns, and delivers their results. */
@NullMarked
package dev.dispatch.engine.shard.poll;

import org.jspecify.annotations.NullMarked;
