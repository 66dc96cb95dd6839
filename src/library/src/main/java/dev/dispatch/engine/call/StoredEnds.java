package dev.dispatch.engine.call;

import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Optional;

/** The ended workers of a kind that its rosters may have forgotten. */
public interface StoredEnds {
    /** The latest worker of a name, if it has ended at or after {@code since}. Throws if the store does not answer. */
    Optional<WorkerSnapshot> findEnded(String name, long since);
}
