package dev.dispatch.engine.store.save;

import dev.dispatch.engine.model.Mark;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.grid.roster.RosterId;
import java.util.Collection;
import java.util.Map;

/**
 * Carries changes that wait in the database, such as rows of the outbox, into the rosters. The {@link CommitLoop} calls it on its own thread,
 * between two saves.
 */
public interface Relay {

    /** The longest pause of a {@linkplain #isBusy busy} relay. */
    long MAX_BUSY_MILLIS = 150;

    /** Whether changes may be waiting, although nobody has announced any. May ask the database. */
    boolean isDue();

    /** Whether changes arrive so fast that the relay polls for them in batches, and needs no announcements. Any thread may ask. */
    boolean isBusy();

    /** Lets the changes of these workers overtake a backlog. Best effort. Any thread may call it. */
    void prefer(Collection<WorkerId> workers);

    /**
     * Applies some of the waiting changes, and returns the longest time until the loop should save them and ask again, in milliseconds.
     *
     * @param storedMarks the rosters of this instance that may be changed, each with the mark of its last save
     */
    long apply(Map<RosterId, Mark> storedMarks, RosterRequests requests);
}
