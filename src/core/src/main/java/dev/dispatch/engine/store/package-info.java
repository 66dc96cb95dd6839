/**
 * The tables of an application: its workers, their messages and keys, the marks of their rosters, and its instances. {@link WorkerStore} opens them, and
 * connects them to the save loop. {@link WorkerColumn} maps a worker to its row, and says how to add a column.
 */
@NullMarked
package dev.dispatch.engine.store;

import org.jspecify.annotations.NullMarked;
