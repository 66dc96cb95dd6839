package dev.dispatch.engine.shard.worker;

import org.jspecify.annotations.Nullable;

/**
 * A worker at one of its turns or at its end, as queries answer it and a store keeps it. Times are in epoch
 * milliseconds.
 *
 * @param name unique in the cluster
 * @param turns how many it has taken
 * @param nextTurnAt when its next turn is due
 * @param endedAt when it finished or was terminated; 0 while it lives
 * @param cause why it is gone; null while it lives, if the cause is unknown, or if a failed message has taken it along
 * @param messageFailure why its next message is failing; null if it is not. Only a lookup or a query tells that
 */
public record WorkerSnapshot(
        String name,
        WorkerEntry entry,
        long enlistedAt,
        int turns,
        long nextTurnAt,
        long endedAt,
        @Nullable Cause cause,
        @Nullable String messageFailure) {
    /** Why a worker is gone. */
    public enum Cause {
        /** Its own turn has ended it. */
        FINISHED,
        TERMINATED
    }

    public WorkerSnapshot(
            String name,
            WorkerEntry entry,
            long enlistedAt,
            int turns,
            long nextTurnAt,
            long endedAt,
            @Nullable Cause cause) {
        this(name, entry, enlistedAt, turns, nextTurnAt, endedAt, cause, null);
    }

    public WorkerSnapshot withMessageFailure(String failure) {
        return new WorkerSnapshot(name, entry, enlistedAt, turns, nextTurnAt, endedAt, cause, failure);
    }

    public boolean isAlive() {
        return endedAt == 0;
    }

    public WorkerSnapshot ended(@Nullable Cause why, long at) {
        return new WorkerSnapshot(name, entry, enlistedAt, turns, nextTurnAt, at, why);
    }
}
