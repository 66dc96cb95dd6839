/**
 * Deals with a deploy that no longer fits the existing workers. {@link ScheduleReview} applies a changed schedule to
 * them, and {@link NamingStrategyCheck} refuses a start that would misread their states.
 */
@NullMarked
package dev.dispatch.engine.turn.deploy;

import org.jspecify.annotations.NullMarked;
