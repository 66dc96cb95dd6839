package dev.dispatch.center.store;

import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.store.StoreTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/** The table of a {@link WriteBehindLoop}. A cold start replays turns, and a late or repeated save is harmless. */
public interface WriteBehindTable extends StoreTable {

    /** A loaded roster numbers its changes from the time multiplied by this factor, so they come after all changes of an earlier copy. */
    long POSITIONS_PER_MILLI = 1_000;

    /** Builds rosters, and passes them on in any portions and threads. The receiver returns how many workers it has restored. */
    void load(Set<RosterId> rosters, long now, ToIntFunction<Map<RosterId, Roster>> receiver);

    /** Saves the latest state of each name. Returns the rows that the database rejects, with the reasons; all other rows are saved. */
    Map<Row, String> save(Map<RosterId, List<WorkerSnapshot>> workers);

    /**
     * Ends the workers that live in the store, but not in the cluster. Those that enlisted at or after {@code now} go on.
     *
     * @param living the names of the workers that live in the cluster, and when they enlisted
     */
    void endMissing(RosterId roster, Map<String, Long> living, long now);
}
