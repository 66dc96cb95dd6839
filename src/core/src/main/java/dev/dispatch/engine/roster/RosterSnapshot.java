package dev.dispatch.engine.roster;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A copy of what all rosters have, as it is sent to another replica. All columns of workers have the same length. So have those of
 * commands, and those of each {@link TombstoneColumns}.
 *
 * @param commandsAt when each command was executed, in epoch milliseconds
 * @param changes what the store does not have yet; null without a store
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record RosterSnapshot(
        int epoch,
        List<Placement> placements,
        String[] names,
        int[] turns,
        int[] enlistedInEpoch,
        long[] nextTurnAt,
        long[] enlistedAt,

        TombstoneColumns terminated,

        List<UUID> commands,
        long[] commandsAt,
        int[] answers,
        @Nullable ChangeColumns changes) {
    /** Tombstones, the oldest first. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record TombstoneColumns(String[] names, long[] at, long[] enlistedAt, int[] turns) {}

    /**
     * The changes that are not saved yet, in order.
     *
     * @param first where this list began; lower positions belong to an earlier one
     * @param end the position after the last one
     * @param missingUntil changes before this position may be missing; 0 if none is
     * @param overflowed whether ends of workers may be missing, too
     * @param names of the changed workers; an empty one stands for a worker that ended
     * @param ends of the workers that ended
     */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record ChangeColumns(
            long first, long end, long missingUntil, boolean overflowed, String[] names, List<WorkerSnapshot> ends) {}
}
