/** Keeps workers in SQLite or PostgreSQL, so that they outlive the last instance. {@link dev.dispatch.engine.save.StoreLoop} loads and saves them. */
@NullMarked
package dev.dispatch.engine.store;

import org.jspecify.annotations.NullMarked;
