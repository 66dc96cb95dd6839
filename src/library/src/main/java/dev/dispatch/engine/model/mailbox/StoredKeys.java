package dev.dispatch.engine.model.mailbox;

/** The idempotency keys that the store has. Thread-safe. */
public interface StoredKeys {

    /**
     * Whether a worker has used a key that still counts at {@code now}. Sees all saves that have committed before this call.
     * Throws a {@code StoreException} if the store does not answer, and does so at once during a known outage.
     */
    boolean contains(String kind, String name, String key, long now);
}
