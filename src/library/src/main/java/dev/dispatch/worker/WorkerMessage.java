package dev.dispatch.worker;

import org.jspecify.annotations.Nullable;

/**
 * A message for workers with the state {@code S}. It is a record, often one of a sealed interface, which needs no
 * Jackson annotation. Like a state, a message is refused if it is too large or would not come back equal from JSON.
 *
 * <p>A message is stored under the simple name of its class. It waits if the receiving instance does not know that name
 * or one of its fields. So keep the name of a renamed class with {@code @JsonTypeName}, and name a removed field in
 * {@code @JsonIgnoreProperties}.
 *
 * <p>A message does not store what only a getter computes. So a deploy can add or remove a method such as
 * {@code isLarge()}. But if a builder or a deserializer needs the value of a getter, the message stores all its
 * getters.
 *
 * <p>A message with an unknown enum constant waits even if the mapper has a default for it, because a message is
 * handled only once. So name a removed constant in {@code @JsonAlias} on another constant.
 *
 * @see Receiver
 */
public interface WorkerMessage<S> {

    /**
     * Returns a key of 1 to 255 characters by which repeats are dropped, or null. A worker handles only one message
     * with this key. The key counts from the first success until {@code keep-keys} has passed, even if the worker ends
     * meanwhile. So a message that has failed for good can be sent again with the same key.
     *
     * <p>A message is {@linkplain MessageRejectedException rejected} if a message of another type has used its key.
     *
     * <p>A key must not contain U+0000 or an unpaired surrogate. In Kotlin, a property of this name is not enough: add
     * {@code override fun idempotencyKey() = idempotencyKey}.
     */
    default @Nullable String idempotencyKey() {
        return null;
    }
}
