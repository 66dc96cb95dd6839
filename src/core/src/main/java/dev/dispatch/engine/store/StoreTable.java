package dev.dispatch.engine.store;

import dev.dispatch.engine.roster.Receipt;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;

/** The table that a {@link StoreLoop} loads and saves. Only that loop calls it. Every method can throw a {@link StoreException}. */
public interface StoreTable {
    /** The row of an ended worker counts, and is loaded, for this long. No late command, save or merge needs an older one. */
    long ENDS_MILLIS = 3_600_000;

    /** Positions of an earlier roster are lower: a roster has fewer changes than this per millisecond. */
    long POSITIONS_PER_MILLI = 1_000;

    /** A worker with its place in a table. */
    record Row(RosterId roster, WorkerSnapshot worker) {}

    Database database();

    /** Creates or upgrades the tables, or refuses the store. Called again after each failure. */
    void open();

    /**
     * Does periodic work, once a second and after each failure.
     *
     * @param loaded the rosters that this instance owns and has loaded
     * @return those of them to save whole
     */
    Set<RosterId> maintain(Set<RosterId> loaded, long now);

    /** Whether this instance may load and save now. Until {@link #release}, both fail if that ends. */
    default boolean acquire() {
        return true;
    }

    default void release() {}

    /** The term of this instance at {@link #acquire}; 0 if it has none. */
    default long term() {
        return 0;
    }

    /** Whether {@link #acquire} will fail until the instances can reach each other or the database. */
    default boolean isDenied() {
        return false;
    }

    /** Whether this instance, which owns these rosters, creates a deleted file again. Only one instance may. */
    boolean createsFile(Set<RosterId> own);

    /** Whether a cold start replays the turns that rosters do not list as changes. If not, a stop saves them. */
    boolean replaysTurns();

    /** How many rows to save at once. */
    int batchSize();

    /** Builds rosters, and passes them on in any portions and threads. The receiver returns how many workers it has restored. */
    void load(Set<RosterId> rosters, long now, ToIntFunction<Map<RosterId, Roster>> receiver);

    /** See {@link Database#save}. */
    Map<Row, String> save(Map<RosterId, List<WorkerSnapshot>> workers);

    /**
     * Also deletes rows of the outbox, each in the transaction that saves its worker.
     *
     * @param earliestTerms the {@link Roster#earliestTerm} of the rosters that are saved whole
     */
    default Map<Row, String> save(
            Map<RosterId, List<WorkerSnapshot>> workers,
            Map<RosterId, List<Receipt>> receipts,
            Map<RosterId, Long> earliestTerms) {
        return save(workers);
    }

    /** The latest worker of a name, alive or not. */
    Optional<WorkerSnapshot> find(RosterId roster, String name);

    /**
     * Ends the workers that live in the store, but not in the cluster. Those that enlisted at or after {@code now} go on.
     *
     * @param living the names of the workers that live in the cluster, and when they enlisted
     */
    void endMissing(RosterId roster, Map<String, Long> living, long now);
}
