package dev.dispatch.engine.roster;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a roster in columns, as it is sent to another replica. All columns of workers have the same length; {@code states} has
 * {@link StateType#width} numbers for each worker. All columns of commands have the same length, and so have those of each
 * {@link TombstoneColumns}.
 *
 * @param tasks instead of {@code states} if turns run once; else null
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
        int[] states,
        @Nullable TaskColumns tasks,
        TombstoneColumns terminated,
        TombstoneColumns fallen,
        List<UUID> commands,
        long[] commandsAt,
        int[] answers,
        @Nullable ChangeColumns changes) {
    /**
     * The states of workers whose turns run once.
     *
     * @param orphans the names of terminated workers of which an attempt still runs
     * @param processes those that exchange with the roster, with the first token of the latest {@code exchanges}
     */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record TaskColumns(
            WorkerEntry[] states,
            String[] orphans,
            WorkerEntry.Attempt[] attempts,
            UUID[] processes,
            long[] exchanges,
            boolean isOutnumbered,
            boolean isMerged) {}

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
