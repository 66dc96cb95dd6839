package dev.dispatch.engine.shard.worker;

import org.jspecify.annotations.Nullable;

/**
 * A worker that a caller wants to enlist.
 *
 * @param state its first state, as the application encodes it
 * @param next when its first turn is due
 * @param trace the trace context of the caller, which the first turn continues; null if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record NewWorker(
        String name, byte[] state, Deadline next, @Nullable String trace) {
    public NewWorker(String name, byte[] state, Deadline next) {
        this(name, state, next, null);
    }

    public long heapBytes() {
        return ShardBytes.ofWorker(name, state);
    }
}
