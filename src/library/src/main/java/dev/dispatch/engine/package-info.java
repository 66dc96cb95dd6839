/**
 * The engine that runs the workers of an application. Five files show all decisions on its main path:
 *
 * <ol>
 *   <li>{@code spring.lifecycle.Engine} builds, starts and stops an instance.
 *   <li>{@code client.KindWorkers} turns the calls of the application into commands.
 *   <li>{@code shard.WorkerLifecycle} applies commands and results to a worker, inside its shard.
 *   <li>{@code turn.TurnLoop} fetches due turns and messages from the shards, and runs them.
 *   <li>{@code store.CommitLoop} loads the shards from the store, and saves their changes.
 * </ol>
 */
@NullMarked
package dev.dispatch.engine;

import org.jspecify.annotations.NullMarked;
