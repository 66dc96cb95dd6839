package dev.dispatch.engine.model.mailbox;

import org.jspecify.annotations.Nullable;

/**
 * What a roster needs from outside to drop a repeat for an absent worker.
 *
 * @param isStored whether the store is known to have the idempotency key
 * @param lastState of the ended worker in the store; null if it is not kept, or if no caller waits for it
 * @param keptSince a worker that has ended before this time is no longer kept, in epoch milliseconds
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record KeyCheck(boolean isStored, byte @Nullable [] lastState, long keptSince) {

    public static final KeyCheck NONE = new KeyCheck(false, null, 0);
    public static final KeyCheck STORED = new KeyCheck(true, null, 0);
}
