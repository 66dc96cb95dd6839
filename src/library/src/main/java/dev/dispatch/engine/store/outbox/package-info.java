/**
 * The transactional outbox behind {@code onCommit()} and {@code afterTurn()}.
 *
 * <p>{@link OutboxWriter} inserts a row in the transaction of the application, and wakes the owner of the roster after
 * the commit. There, {@link OutboxRelay} reads the row from the {@link OutboxTable}, and applies it by the command
 * {@link ApplyOutbox}. The next save stores the worker and deletes the row in one transaction.
 *
 * <p>The rows of {@code afterTurn()} are inserted by the save of that turn. A message for a full mailbox stays in the
 * outbox. {@link OutboxPass} and {@link WorkerBackoff} keep such a backlog from slowing other workers down.
 * {@link DeadRowScanner} does the same for the deleted rows that an old transaction keeps in PostgreSQL.
 */
@NullMarked
package dev.dispatch.engine.store.outbox;

import org.jspecify.annotations.NullMarked;
