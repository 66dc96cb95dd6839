package dev.dispatch.worker;

/** Thrown by {@link Workers#call} if the worker has not handled the message. The state is unchanged, and nothing retries the message. */
public class MessageFailedException extends RuntimeException {

    public MessageFailedException(String message) {
        super(message);
    }
}
