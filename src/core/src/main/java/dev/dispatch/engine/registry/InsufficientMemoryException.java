package dev.dispatch.engine.registry;

import dev.dispatch.registry.RegistryUnavailableException;

/** Workers do not fit into the memory of the cluster. Nothing was changed; the message says how much would fit. */
public class InsufficientMemoryException extends RegistryUnavailableException {
    InsufficientMemoryException(String message) {
        super(message, null);
    }
}
