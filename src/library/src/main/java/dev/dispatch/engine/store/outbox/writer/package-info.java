/**
 * Writes the rows of {@code onCommit()} in the transactions of the application, and wakes the owners of their workers
 * after the commit. Begin with {@link OutboxWriter}.
 */
@NullMarked
package dev.dispatch.engine.store.outbox.writer;

import org.jspecify.annotations.NullMarked;
