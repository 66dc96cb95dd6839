/**
 * Takes the turns of an application's workers. To follow one turn, read {@link TurnLoop} and then {@link RunningTurn}.
 *
 * <ul>
 *   <li>{@link TurnLoopLifecycle} starts and stops the loop of a {@link WorkerKind}.
 *   <li>{@link RosterLink} tracks the exchanges with one roster, and {@link ExchangeRounds} batches them.
 *   <li>{@link TurnExecutor} runs turns within the limits of threads, connection pools and rate.
 *   <li>{@link ScheduledTask} and {@link MessageTask} have the rules that differ between a scheduled turn and a
 *       message.
 *   <li>{@link RetryBackoff} computes the delay of a retry.
 *   <li>{@link TurnObserver} and {@link KindMetrics} report turns to traces, logs and meters.
 *   <li>{@link ScheduleReview} and {@link NamingStrategyCheck} deal with a deploy that changes a schedule or the names
 *       in a state.
 * </ul>
 *
 * <p>A new worker or message gets an exchange at once, because a person often waits for it. The price is more
 * exchanges, so during a flood they wait briefly for each other. Turns are not handed out ahead of time, because they
 * could then begin after an acknowledged {@code pause}.
 */
@NullMarked
package dev.dispatch.engine.turn;

import org.jspecify.annotations.NullMarked;
