/** The SQL and the errors of PostgreSQL, MySQL, MariaDB, SQLite and H2. {@link Dialects} lists them. */
@NullMarked
package dev.dispatch.engine.store.sql.dialect;

import org.jspecify.annotations.NullMarked;
