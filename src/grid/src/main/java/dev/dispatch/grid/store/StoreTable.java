package dev.dispatch.grid.store;

import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.StoreException;
import java.util.Optional;
import java.util.Set;

/**
 * The table that a {@link StoreLoop} loads and saves. Only that loop calls it. Every method can throw a
 * {@link StoreException}.
 */
public interface StoreTable {
    /**
     * How long after its end a worker is still loaded, as a tombstone. No late command, save or merge needs an older
     * tombstone.
     */
    long ENDS_MILLIS = 3_600_000;

    /** A worker with its place in a table. */
    record Row(RosterId roster, WorkerSnapshot worker) {}

    Database database();

    /** Creates or upgrades the tables, or refuses the store. Called again after each failure. */
    void open();

    /**
     * Does periodic work, once a second and after each failure.
     *
     * @param loaded the rosters that this instance owns and has loaded
     * @return the loaded rosters that need a full save
     */
    default Set<RosterId> maintain(Set<RosterId> loaded, long now) {
        return Set.of();
    }

    /** Whether this instance, which owns these rosters, creates a deleted file again. Only one instance may. */
    boolean createsFile(Set<RosterId> own);

    /** How many rows to save at once. */
    int batchSize();

    /**
     * Whether {@code next} is at least as recent as {@code old}, so that a save may overwrite {@code old}. Both have
     * the same name.
     */
    boolean replaces(WorkerSnapshot old, WorkerSnapshot next);

    /** The latest worker of a name, alive or not. */
    Optional<WorkerSnapshot> find(RosterId roster, String name);
}
