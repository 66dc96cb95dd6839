package dev.dispatch.worker;

/** Workers do not fit into the memory of the cluster. Nothing was changed; the message says how much would fit. */
public final class InsufficientMemoryException extends WorkersUnavailableException {
    public InsufficientMemoryException(String message) {
        super(message, null);
    }
}
