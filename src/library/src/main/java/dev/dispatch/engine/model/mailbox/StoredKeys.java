package dev.dispatch.engine.model.mailbox;

import java.util.function.LongPredicate;

/** The idempotency keys that the store has. Thread-safe. */
public interface StoredKeys {

    /**
     * Whether a worker has used a key that still counts at {@code now}. Sees all saves that have committed before this
     * call. Throws a {@code StoreException} if the store does not answer, and does so at once during a known outage.
     */
    boolean contains(String kind, String name, String key, long now);

    /**
     * Prepares a {@link #contains}, which the result makes for a given time. Any query in between may answer it, so it
     * sees only the saves before this call. Does not block.
     */
    default LongPredicate prefetch(String kind, String name, String key) {
        return now -> contains(kind, name, key, now);
    }
}
