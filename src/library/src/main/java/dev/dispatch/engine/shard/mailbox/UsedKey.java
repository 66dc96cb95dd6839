package dev.dispatch.engine.shard.mailbox;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An idempotency key whose message a worker has handled.
 *
 * @param type of that message; null if it is unknown, as for a key that an earlier version has stored
 * @param expiresAt the key counts until this time, in epoch milliseconds
 */
public record UsedKey(String name, String key, @Nullable String type, long expiresAt) implements MailChange {

    private static final int FIXED_BYTES = 200;

    public static Object identity(String name, String key) {
        return List.of(name, key);
    }

    @Override
    public Object identity() {
        return identity(name, key);
    }

    /** Whether a message with this key is a repeat. A message of another type is not, and its attempt rejects it. */
    public boolean isRepeatedBy(Message message) {
        return type == null || type.equals(message.type());
    }

    long heapBytes() {
        return (long) FIXED_BYTES + name.length() + key.length() + (type == null ? 0 : type.length());
    }
}
