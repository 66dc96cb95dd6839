/**
 * Runs the {@code @Recurring} methods of an application as the workers of one kind, so a further job costs only one
 * more worker. Begin with {@link dev.dispatch.engine.turn.recurring.JobWorker}.
 */
@NullMarked
package dev.dispatch.engine.turn.recurring;

import org.jspecify.annotations.NullMarked;
