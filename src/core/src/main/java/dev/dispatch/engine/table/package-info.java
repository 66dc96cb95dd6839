/** Compact in-memory data structures, which keep rosters small. None of them is a table of the database. */
@NullMarked
package dev.dispatch.engine.table;

import org.jspecify.annotations.NullMarked;
