package dev.dispatch.engine.shard.mailbox;

import java.util.Optional;
import java.util.function.LongFunction;

/** The idempotency keys that the store has. Thread-safe. */
public interface StoredKeys {

    /**
     * Finds a key that a worker has used, and that still counts at {@code now}. Sees all saves that have committed
     * before this call. Throws a {@code StoreException} if the store does not answer, and does so at once during a
     * known outage.
     */
    Optional<UsedKey> find(String kind, String name, String key, long now);

    /**
     * Prepares a {@link #find}, which the result makes for a given time. Any query in between may answer it, so it sees
     * only the saves before this call. Does not block.
     */
    default LongFunction<Optional<UsedKey>> prefetch(String kind, String name, String key) {
        return now -> find(kind, name, key, now);
    }
}
