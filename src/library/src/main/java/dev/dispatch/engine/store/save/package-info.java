/**
 * Loads rosters from the store, and saves their changes. Begin with {@link CommitLoop}.
 *
 * <p>The store is the truth, so each save is a compare-and-set. The SQL is behind {@link FencedTable}.
 */
@NullMarked
package dev.dispatch.engine.store.save;

import org.jspecify.annotations.NullMarked;
