/**
 * The transactional outbox behind {@code onCommit()}.
 *
 * <p>{@link OutboxWriter} inserts a row in the transaction of the application, and wakes the owner of the roster after the
 * commit. There, {@link OutboxRelay} reads the row from the {@link OutboxTable}, and applies it by the command {@link
 * ApplyOutbox}. The next save stores the worker and deletes the row in one transaction.
 */
@NullMarked
package dev.dispatch.engine.outbox;

import org.jspecify.annotations.NullMarked;
