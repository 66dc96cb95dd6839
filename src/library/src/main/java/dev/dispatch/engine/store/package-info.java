/**
 * Keeps workers in a database. Begin with {@link WorkerStore}, which opens the tables and starts the loop.
 *
 * <p>{@code save} decides what to write and when, and {@link SaveTransaction} writes it. {@code outbox} relays the
 * changes of transactions, and {@code membership} decides which instances may act. {@link WorkerColumn} maps a worker
 * to its row, and says how to add a column.
 */
@NullMarked
package dev.dispatch.engine.store;

import org.jspecify.annotations.NullMarked;
