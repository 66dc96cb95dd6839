/** Describes and logs failed turns, and carries traces from callers to turns. */
@NullMarked
package dev.dispatch.engine.turn.observation;

import org.jspecify.annotations.NullMarked;
