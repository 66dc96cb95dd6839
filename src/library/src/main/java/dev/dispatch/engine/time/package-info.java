/**
 * How background work is timed: {@link Loop} repeats one step, {@link TaskThread} runs several tasks, {@link Alarm}
 * runs one task later, and {@link Watchdog} notices a freeze. {@link Daemons} creates threads for other pools and for
 * single tasks.
 */
@NullMarked
package dev.dispatch.engine.time;

import org.jspecify.annotations.NullMarked;
