/**
 * The transactional outbox behind {@code onCommit()} and {@code afterTurn()}. Begin with {@link OutboxRelay}.
 *
 * <p>The package {@code writer} inserts a row in the transaction of the application. After the commit,
 * {@link RelayNotifier} wakes the owner of the shard. There, {@link OutboxRelay} reads the row through the package
 * {@code table}, and applies it by the command {@link ApplyOutbox}. The next save stores the worker and deletes the row
 * in one transaction.
 *
 * <p>The rows of {@code afterTurn()} are inserted by the save of that turn. A message for a full mailbox stays in the
 * outbox, and {@link WorkerBackoff} keeps such a backlog from slowing other workers down.
 */
@NullMarked
package dev.dispatch.engine.store.outbox;

import org.jspecify.annotations.NullMarked;
