package dev.dispatch.engine.shard.mailbox;

import dev.dispatch.engine.shard.common.ArrayBytes;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A message as its sender has written it.
 *
 * @param name of the receiving worker
 * @param type tells the receiver which class to read from the body
 * @param body JSON; a shard never decodes it. Empty for a dead letter whose body is only in the store
 * @param key the idempotency key; null if there is none
 * @param sentAt in epoch milliseconds
 * @param trace the trace context of the sender; null if there is none
 * @param caller null unless the sender waits for a {@link Reply}. The store does not keep it
 */
@SuppressWarnings("ArrayRecordComponent") // compared by id
public record Message(
        UUID id,
        String name,
        String type,
        byte[] body,
        @Nullable String key,
        long sentAt,
        @Nullable String trace,
        @Nullable Caller caller) {

    public static final int FIXED_BYTES = 350;

    /** A thread that waits for a reply. The ticket identifies it in its process. */
    public record Caller(UUID process, long ticket) {}

    /** Estimates the heap for one replica of a waiting message. */
    public long heapBytes() {
        return (long) FIXED_BYTES
                + name.length()
                + type.length()
                + ArrayBytes.of(body.length)
                + (key == null ? 0 : key.length())
                + (trace == null ? 0 : trace.length());
    }

    public boolean hasBody() {
        return body.length > 0;
    }

    Message withBody(byte[] other) {
        return new Message(id, name, type, other, key, sentAt, trace, caller);
    }

    Message withoutCaller() {
        return new Message(id, name, type, body, key, sentAt, trace, null);
    }
}
