/**
 * The SQL of the store: its connections and its tables. Begin with {@link WorkerTable}, the {@link FencedTable} that
 * the commit loop uses.
 *
 * <ul>
 *   <li>{@link SaveTransaction} writes a save, and {@link WorkerRowLoader} reads shards.
 *   <li>{@link WorkerColumn} maps a worker to its row, and says how to add a column. {@link WorkerSchema} creates and
 *       upgrades the tables.
 *   <li>{@link StoreReader} and {@link KeyLookups} look up what only the store knows.
 *   <li>{@link InstanceTable} has the heartbeats and the member list, and {@link PauseTable} has the pauses of kinds.
 *   <li>{@link StoreConnections} says which connection each of them uses.
 * </ul>
 */
@NullMarked
package dev.dispatch.engine.store.tables;

import org.jspecify.annotations.NullMarked;
