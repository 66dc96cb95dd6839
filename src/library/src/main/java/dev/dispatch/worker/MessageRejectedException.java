package dev.dispatch.worker;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by {@link Receiver#receive} for a message that no retry can help. The message becomes a dead letter with this
 * reason.
 */
public class MessageRejectedException extends RuntimeException {

    public MessageRejectedException(String reason) {
        super(reason);
    }

    public MessageRejectedException(String reason, @Nullable Throwable cause) {
        super(reason, cause);
    }
}
