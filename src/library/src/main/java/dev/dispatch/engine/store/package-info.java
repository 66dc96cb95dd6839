/**
 * Keeps workers in a database. Begin with {@link CommitLoop}, which decides what to load and save, and when.
 * {@link ShardSaver} shows one save. {@link WorkerStore} opens the database, and starts that loop.
 *
 * <p>The store is the truth, so each save is a compare-and-set. The SQL is in {@code tables}. {@code outbox} relays the
 * changes of transactions, and {@code membership} decides which instances may act.
 */
@NullMarked
package dev.dispatch.engine.store;

import org.jspecify.annotations.NullMarked;
