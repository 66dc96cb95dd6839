/**
 * What both products do around a save: the loop with its backoff, the check for lost rows, and the status of the store.
 * Begin with {@link StoreLoop}.
 */
@NullMarked
package dev.dispatch.grid.store;

import org.jspecify.annotations.NullMarked;
