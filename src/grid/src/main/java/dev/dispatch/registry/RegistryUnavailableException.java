package dev.dispatch.registry;

import org.jspecify.annotations.Nullable;

/**
 * The name under which {@code dev.dispatch.worker.WorkersUnavailableException} was released; a catch of either gets the
 * same.
 */
public class RegistryUnavailableException extends RuntimeException {
    public RegistryUnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
