/**
 * Watches the statements on one connection: their timeouts, their plans, and the waits for the database. Begin with
 * {@link StoreJdbcTemplate}.
 */
@NullMarked
package dev.dispatch.engine.store.sql.session;

import org.jspecify.annotations.NullMarked;
