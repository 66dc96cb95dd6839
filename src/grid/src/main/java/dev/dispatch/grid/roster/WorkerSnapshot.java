package dev.dispatch.grid.roster;

import org.jspecify.annotations.Nullable;

/**
 * A worker at one of its turns or at its end, as queries answer it and a store keeps it. Times are in milliseconds of
 * the cluster's clock.
 *
 * @param name unique in the cluster
 * @param turns how many it has taken
 * @param nextTurnAt when its next turn is due
 * @param epoch how often it has moved to another member; a store does not keep this
 * @param homedAt when it last moved, or when it enlisted if it never did
 * @param endedAt when it fell or was terminated; 0 while it lives
 * @param cause why it is gone; null while it lives, or if the cause is unknown
 */
public record WorkerSnapshot(
        String name,
        Record state,
        long enlistedAt,
        int turns,
        long nextTurnAt,
        int epoch,
        long homedAt,
        long endedAt,
        Tombstone.@Nullable Cause cause) {
    /** A worker as a store has kept it. */
    public WorkerSnapshot(
            String name,
            Record state,
            long enlistedAt,
            int turns,
            long nextTurnAt,
            long endedAt,
            Tombstone.@Nullable Cause cause) {
        this(name, state, enlistedAt, turns, nextTurnAt, 0, enlistedAt, endedAt, cause);
    }

    public boolean isAlive() {
        return endedAt == 0;
    }

    public WorkerSnapshot ended(Tombstone.Cause why, long at) {
        return new WorkerSnapshot(name, state, enlistedAt, turns, nextTurnAt, epoch, homedAt, at, why);
    }
}
