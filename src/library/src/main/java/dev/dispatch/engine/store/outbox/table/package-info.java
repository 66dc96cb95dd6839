/**
 * Reads and deletes the rows of {@code dispatch_outbox}. Begin with {@link OutboxReader}, which reads the pages of the
 * relay.
 *
 * <p>{@link OutboxPass} jumps over the backlog of a worker, so that it does not slow other workers down.
 * {@link DeadRowScanner} does the same for the deleted rows that an old transaction keeps in PostgreSQL.
 */
@NullMarked
package dev.dispatch.engine.store.outbox.table;

import org.jspecify.annotations.NullMarked;
