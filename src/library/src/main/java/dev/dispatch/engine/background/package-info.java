/**
 * Runs background work. {@link Loop} repeats one step, {@link TaskThread} runs several tasks, {@link Alarm} runs one
 * task later, and {@link Watchdog} notices a freeze. {@link TaskFailures} and {@link Meters} report on that work, also
 * in an application without Micrometer.
 */
@NullMarked
package dev.dispatch.engine.background;

import org.jspecify.annotations.NullMarked;
