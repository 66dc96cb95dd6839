package dev.dispatch.worker;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by {@link Workers#call} if the worker has not handled the message. The state is unchanged, and nothing retries
 * the message.
 */
public class MessageFailedException extends RuntimeException {

    private final @Nullable String rejection;

    public MessageFailedException(String message) {
        this(message, null);
    }

    public MessageFailedException(String message, @Nullable String rejection) {
        super(message);
        this.rejection = rejection;
    }

    /**
     * The reason that the receiver has given in a {@link MessageRejectedException}, as one line. Empty after any other
     * failure.
     */
    public Optional<String> rejection() {
        return Optional.ofNullable(rejection);
    }
}
