package dev.dispatch.worker;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The cluster or its store cannot confirm a call now. The message says why, and whether the change may have been made.
 */
@NullMarked
public class WorkersUnavailableException extends RuntimeException {
    public WorkersUnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
