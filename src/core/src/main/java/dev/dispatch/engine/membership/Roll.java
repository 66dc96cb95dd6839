package dev.dispatch.engine.membership;

import dev.dispatch.engine.store.InstanceTable.InstanceRow;
import dev.dispatch.engine.store.InstanceTable.Voters;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a heartbeat has read in the database.
 *
 * @param readAt the {@code nanoTime} before the read
 * @param failure why the database did not answer; null if it did
 * @param rows of all instances of this cluster, by process
 * @param dead the processes of those rows that are known to be dead
 * @param rivals live instances of other clusters that run, or will run, workers of this one
 */
record Roll(
        long readAt,
        @Nullable String failure,
        Voters voters,
        Map<UUID, InstanceRow> rows,
        Set<UUID> dead,
        List<InstanceRow> rivals) {
    /** An instance that stops deletes its row. */
    boolean isDead(UUID process) {
        return dead.contains(process) || !rows.containsKey(process);
    }

    /** The last heartbeat of a process, by the clock of the database; 0 if it is unknown. */
    long seenAt(UUID process) {
        InstanceRow row = rows.get(process);
        return row == null || failure != null ? 0 : row.seenAt();
    }
}
