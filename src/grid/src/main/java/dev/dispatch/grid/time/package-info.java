/** How background work is timed: {@link Loop} repeats it, {@link Alarm} runs it later, and {@link Watchdog} notices a freeze. */
@NullMarked
package dev.dispatch.grid.time;

import org.jspecify.annotations.NullMarked;
