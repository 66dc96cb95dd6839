/**
 * How background work is timed: {@link Loop} repeats one step, {@link TaskThread} runs several tasks, {@link Alarm}
 * runs one task later, and {@link Watchdog} notices a freeze.
 */
@NullMarked
package dev.dispatch.grid.time;

import org.jspecify.annotations.NullMarked;
