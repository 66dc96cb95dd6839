/**
 * The engine that runs the workers of an application. Five files show all decisions on its main path:
 *
 * <ol>
 *   <li>{@link dev.dispatch.engine.Engine} builds, starts and stops an instance. It has one
 *       {@link dev.dispatch.engine.RunningKind} for each kind.
 *   <li>{@link dev.dispatch.engine.call.KindWorkers} turns the calls of the application into commands.
 *   <li>{@code model.WorkerLifecycle} applies commands and results to a worker, inside its shard.
 *   <li>{@link dev.dispatch.engine.turn.TurnLoop} fetches due turns and messages from the shards, and runs them.
 *   <li>{@link dev.dispatch.engine.store.CommitLoop} loads the shards from the store, and saves their changes.
 * </ol>
 */
@NullMarked
package dev.dispatch.engine;

import org.jspecify.annotations.NullMarked;
