package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.RosterRequests;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.WorkerId;
import dev.dispatch.grid.roster.RosterId;
import java.util.Map;
import java.util.Set;

/**
 * Carries the rows of the outbox into the rosters. The {@link CommitLoop} calls it on its own thread, between two
 * saves.
 *
 * <p>{@code storedMarks} are the rosters that may be changed, each with the mark of its last save. The methods that
 * apply rows return how long their save may wait. Times are in milliseconds.
 */
public interface Relay {

    /** Applies the rows of workers that wake-up calls have named. A pass finds the rows that remain. */
    long applyWorkers(Set<WorkerId> named, Map<RosterId, Mark> storedMarks, RosterRequests requests);

    /** Makes a pass over the whole outbox due. Any thread may call it. */
    void requestPass();

    /** The time until the next page of a pass is due. */
    long untilPass();

    /**
     * Applies the next page of a pass. A save must come first, so that the page has no rows which are applied already.
     */
    long continuePass(Map<RosterId, Mark> storedMarks, RosterRequests requests);
}
