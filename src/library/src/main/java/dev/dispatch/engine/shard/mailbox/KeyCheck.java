package dev.dispatch.engine.shard.mailbox;

import org.jspecify.annotations.Nullable;

/**
 * What a shard needs from outside to drop a repeat for an absent worker.
 *
 * @param result what the store has said about the idempotency key
 * @param lastState of the ended worker in the store; null if it is not kept, or if no caller waits for it
 * @param keptSince a worker that has ended before this time is no longer kept, in epoch milliseconds
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record KeyCheck(Result result, byte @Nullable [] lastState, long keptSince) {

    public static final KeyCheck NONE = new KeyCheck(Result.NOT_FOUND, null, 0);
    public static final KeyCheck STORED = new KeyCheck(Result.STORED, null, 0);
    public static final KeyCheck FAILED = new KeyCheck(Result.FAILED, null, 0);

    public enum Result {
        /** The store lacks the key, has it for another type of message, or need not be asked. */
        NOT_FOUND,
        STORED,
        /** The store has not answered, so the message waits in its shard for the check. */
        FAILED
    }

    public static KeyCheck notFound(long keptSince) {
        return new KeyCheck(Result.NOT_FOUND, null, keptSince);
    }

    public boolean isStored() {
        return result == Result.STORED;
    }
}
