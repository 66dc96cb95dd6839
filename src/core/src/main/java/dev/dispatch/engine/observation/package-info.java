/** Reports failed turns to the log and the console, carries traces from callers to turns, and describes the health of the store. */
@NullMarked
package dev.dispatch.engine.observation;

import org.jspecify.annotations.NullMarked;
