/**
 * Access to PostgreSQL, MySQL, MariaDB, SQLite and H2: connections, timeouts, transactions, dialects and migration scripts.
 * Begin with {@link Database}. This package knows no particular table, so both the workers and the heroes use it.
 */
@NullMarked
package dev.dispatch.engine.sql;

import org.jspecify.annotations.NullMarked;
