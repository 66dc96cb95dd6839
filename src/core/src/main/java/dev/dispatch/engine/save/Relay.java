package dev.dispatch.engine.save;

import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.application.Mark;
import java.util.Map;

/**
 * Carries changes that wait in the database, such as rows of the outbox, into the rosters. The {@link CommitLoop} calls it on its own thread,
 * between two saves.
 */
public interface Relay {

    /** Whether changes may be waiting, although nobody has announced any. May ask the database. */
    boolean isDue();

    /**
     * Applies some of the waiting changes, and returns the longest time until the loop should save them and ask again, in milliseconds.
     *
     * @param storedMarks the rosters of this instance that may be changed, each with the mark of its last save
     */
    long apply(Map<RosterId, Mark> storedMarks, RosterRequests requests);
}
