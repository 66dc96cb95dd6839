/** Connections, statements and schema scripts, in the dialects of PostgreSQL, MySQL, MariaDB, SQLite and H2. */
@NullMarked
package dev.dispatch.engine.sql;

import org.jspecify.annotations.NullMarked;
