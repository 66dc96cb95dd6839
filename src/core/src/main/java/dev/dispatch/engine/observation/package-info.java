/** Describes and logs failed turns, carries traces from callers to turns, and describes the health of the store. */
@NullMarked
package dev.dispatch.engine.observation;

import org.jspecify.annotations.NullMarked;
