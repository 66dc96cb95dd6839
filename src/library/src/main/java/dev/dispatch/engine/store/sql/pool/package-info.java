/**
 * Opens the connections of a store. Begin with {@link ConnectionPool} for a store with its own URL or file, and with
 * {@link ApplicationDatabase} for a store in the database of the application.
 */
@NullMarked
package dev.dispatch.engine.store.sql.pool;

import org.jspecify.annotations.NullMarked;
