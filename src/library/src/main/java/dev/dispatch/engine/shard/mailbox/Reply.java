package dev.dispatch.engine.shard.mailbox;

import dev.dispatch.engine.shard.common.ArrayBytes;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a message whose sender waits for it.
 *
 * @param token of the attempt. After a failover, another attempt may give another outcome
 * @param state the state after the message; null if the message has failed
 * @param failure why the message has failed; else empty
 * @param at in epoch milliseconds
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record Reply(
        UUID message, String name, Message.Caller caller, long token, byte @Nullable [] state, String failure, long at)
        implements MailChange {

    private static final int FIXED_BYTES = 250;

    public boolean isFailure() {
        return state == null;
    }

    @Override
    public Object identity() {
        return List.of(message);
    }

    long heapBytes() {
        return (long) FIXED_BYTES + (state == null ? failure.length() : ArrayBytes.of(state.length));
    }
}
