/** How background work is timed: {@link Loop} repeats it, and {@link Watchdog} notices a freeze. */
@NullMarked
package dev.dispatch.grid.time;

import org.jspecify.annotations.NullMarked;
