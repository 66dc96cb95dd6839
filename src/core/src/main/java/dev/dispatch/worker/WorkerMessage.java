package dev.dispatch.worker;

import org.jspecify.annotations.Nullable;

/**
 * A message for workers with the state {@code S}. It is a record, often one of a sealed interface, which needs no Jackson
 * annotation. Like a state, a message is refused if it is too large or would not come back equal from JSON.
 *
 * @see Receiver
 */
public interface WorkerMessage<S> {

    /**
     * Returns a key by which repeats are dropped, or null. A worker handles only one message with this key. The key counts from the
     * first success until {@code keep-keys} has passed, even if the worker ends meanwhile.
     */
    default @Nullable String idempotencyKey() {
        return null;
    }
}
