/**
 * Writes the rows of {@code onCommit()} in the transactions of the application, and wakes the owners of their workers
 * after the commit. Begin with {@link OutboxWriter}. {@link CurrentTransaction} finds out where a caller is.
 */
@NullMarked
package dev.dispatch.engine.store.outbox.writer;

import org.jspecify.annotations.NullMarked;
