/**
 * Reports turns to meters, logs, traces and listeners. Begin with {@link KindMetrics} for the meters, and with
 * {@link CauseChain} and {@link FailureLog} for a failed turn. {@link TracePropagator} carries a trace from a caller to
 * a turn.
 */
@NullMarked
package dev.dispatch.engine.turn.observation;

import org.jspecify.annotations.NullMarked;
