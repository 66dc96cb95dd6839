/** Works out when turns are due. Pure functions of times in epoch milliseconds. */
@NullMarked
package dev.dispatch.engine.shard.schedule;

import org.jspecify.annotations.NullMarked;
