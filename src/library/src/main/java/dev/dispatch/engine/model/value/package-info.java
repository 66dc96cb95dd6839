/**
 * The values that rosters keep, receive and answer with. None of them changes a roster.
 *
 * <p>{@link WorkerEntry} is what a roster knows of a worker. An {@link Exchange} fetches turns, and delivers each
 * {@link TurnResult}. A {@link RosterCheckpoint} carries changes to the store, and a {@link Mark} says which changes
 * the store has.
 */
@NullMarked
package dev.dispatch.engine.model.value;

import org.jspecify.annotations.NullMarked;
