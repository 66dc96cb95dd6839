/**
 * Decides how soon and how often turns may run. Each class is one rule, and knows nothing of the turn loop.
 *
 * <p>Begin with {@link PollRounds}, which batches the polls of a busy kind. {@link RateLimit} spaces the attempts of a
 * kind in the whole cluster, {@link RetryBackoff} delays a retry, {@link CallBudget} shares the threads between calls
 * and a backlog, and {@link Pipeline} bounds how many messages one attempt handles.
 */
@NullMarked
package dev.dispatch.engine.turn.limits;

import org.jspecify.annotations.NullMarked;
