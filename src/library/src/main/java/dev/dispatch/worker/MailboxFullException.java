package dev.dispatch.worker;

/**
 * Thrown by {@link Workers#send} and {@link Workers#call} if a mailbox has {@code max-messages} messages. Nothing was
 * changed, so it is safe to retry later.
 */
public class MailboxFullException extends RuntimeException {

    public MailboxFullException(String message) {
        super(message);
    }
}
