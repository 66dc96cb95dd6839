/** Indexes and tables in arrays of primitives, which keep rosters small. */
@NullMarked
package dev.dispatch.engine.table;

import org.jspecify.annotations.NullMarked;
