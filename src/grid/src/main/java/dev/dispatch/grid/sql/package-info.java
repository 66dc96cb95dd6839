/**
 * Access to PostgreSQL, MySQL, MariaDB, SQLite and H2: connections, timeouts, transactions, dialects and migration
 * scripts. Begin with {@link Database}. This package knows no particular table.
 */
@NullMarked
package dev.dispatch.grid.sql;

import org.jspecify.annotations.NullMarked;
