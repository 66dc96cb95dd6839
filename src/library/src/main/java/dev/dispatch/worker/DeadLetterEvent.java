package dev.dispatch.worker;

import org.jspecify.annotations.Nullable;

/**
 * An application event: a message has become a dead letter, which the console can retry or discard. The event is
 * published like a {@link WorkerGaveUpEvent}.
 *
 * <p>With a store, the body of a dead letter is only in the database, so a retry needs the database.
 *
 * @param name of the worker to which the message was sent
 * @param messageId identifies the dead letter in the console and its API
 * @param attempts how many have failed; 0 if the worker never got the message
 * @param failure why the message is a dead letter
 */
public record DeadLetterEvent(
        String kind,
        String name,
        String messageId,
        String messageType,
        @Nullable String idempotencyKey,
        int attempts,
        String failure) {}
