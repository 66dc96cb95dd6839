package dev.dispatch.engine.model.roster;

import java.util.List;
import java.util.UUID;

/**
 * A copy of the columns of a roster, as it is sent to another replica. All columns of workers have the same length. So
 * have those of commands, and those of each {@link TombstoneColumns}.
 *
 * @param commandsAt when each command was executed, in epoch milliseconds
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record RosterSnapshot(
        String[] names,
        int[] turns,

        long[] nextTurnAt,
        long[] enlistedAt,

        TombstoneColumns tombstones,

        List<UUID> commands,
        long[] commandsAt,
        int[] answers) {
    /** Tombstones, the oldest first. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record TombstoneColumns(String[] names, long[] at, long[] enlistedAt) {}
}
