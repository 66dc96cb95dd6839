package dev.dispatch.engine.shard.mailbox;

import java.util.concurrent.CompletableFuture;

/** The committed rows of the outbox, as a turn loop sees them. Thread-safe. */
public interface StoredOutbox {

    /**
     * Looks up when the oldest row was written that changes an existing worker, in epoch milliseconds. The answer is
     * {@link Long#MAX_VALUE} if the worker has no such row, and fails if the store does. It sees all transactions that
     * have committed before this call. Does not block.
     */
    CompletableFuture<Long> oldestRowAt(String kind, String name);
}
