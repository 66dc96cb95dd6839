package dev.dispatch.engine.shard.worker;

import dev.dispatch.engine.shard.common.ArrayBytes;
import dev.dispatch.engine.shard.history.History;

/**
 * The estimated heap for one replica of a shard, by what fills it. {@code messages} includes their keys, replies and
 * follow-ups.
 */
public record ShardBytes(long workers, long messages, long deadLetters) {
    /**
     * The heap for one replica of a worker that has taken a turn, without its name and state. A large state adds some
     * 20 bytes.
     */
    public static final int WORKER_BYTES = 150;

    /** The additional heap for a trace, a failure or an ended worker. */
    public static final int DETAIL_BYTES = 150;

    /** Estimates the heap for one replica of a worker. */
    public static long ofWorker(String name, byte[] state) {
        return (long) WORKER_BYTES + name.length() + ArrayBytes.of(state.length);
    }

    public static long ofEnded(WorkerSnapshot ended) {
        WorkerEntry entry = ended.entry();
        return DETAIL_BYTES
                + ofWorker(ended.name(), entry.state())
                + (entry.failure() == null ? 0 : entry.failure().message().length())
                + (long) History.LINE_BYTES * Math.max(0, History.length(entry.history()) - 1);
    }

    public long total() {
        return workers + messages + deadLetters;
    }
}
