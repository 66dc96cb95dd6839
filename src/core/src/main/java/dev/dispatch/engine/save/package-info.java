/** The loops that load rosters from a store and save their changes. They contain no SQL. */
@NullMarked
package dev.dispatch.engine.save;

import org.jspecify.annotations.NullMarked;
