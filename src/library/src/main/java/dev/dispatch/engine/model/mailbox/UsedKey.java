package dev.dispatch.engine.model.mailbox;

import java.util.List;

/** An idempotency key whose message a worker has handled. It counts until {@code expiresAt}, in epoch milliseconds. */
public record UsedKey(String name, String key, long expiresAt) implements MailChange {

    private static final int FIXED_BYTES = 200;

    public static Object identity(String name, String key) {
        return List.of(name, key);
    }

    @Override
    public Object identity() {
        return identity(name, key);
    }

    long heapBytes() {
        return (long) FIXED_BYTES + name.length() + key.length();
    }
}
