package dev.dispatch.engine.shard.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * An enlist that has found its name taken by a worker that only a waiting message has created. It takes effect if
 * neither that message nor any other one before the enlist succeeds. A scheduled turn or a new state cancels it.
 *
 * @param state as JSON
 * @param position that of the last message before the enlist
 */
public record PendingEnlist(String state, Deadline first, long position) {
    public static PendingEnlist of(NewWorker worker, long position) {
        return new PendingEnlist(new String(worker.state(), UTF_8), worker.next(), position);
    }

    public byte[] stateBytes() {
        return state.getBytes(UTF_8);
    }
}
