package dev.dispatch.worker;

import org.jspecify.annotations.NullMarked;

/** Workers do not fit into the memory of the cluster. Nothing was changed; the message says how much would fit. */
@NullMarked
public final class InsufficientMemoryException extends WorkersUnavailableException {
    public InsufficientMemoryException(String message) {
        super(message, null);
    }
}
