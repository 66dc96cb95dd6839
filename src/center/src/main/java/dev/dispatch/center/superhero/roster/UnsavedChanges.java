package dev.dispatch.center.superhero.roster;

import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.List;

/**
 * The next changes of a roster that the store does not have yet. Positions count the changes of a roster.
 *
 * @param from the position of the first unsaved change
 * @param upTo the position after the last of these changes; see {@link HeroRoster#markSaved}
 * @param end the position after the last unsaved change
 * @param incomplete there were too many to list, or the roster was merged: all workers of the roster must be saved
 * @param overflowed there were too many to list, so the ends of workers may be missing, too
 * @param workers the changed workers, in order of their changes
 */
public record UnsavedChanges(
        long from, long upTo, long end, boolean incomplete, boolean overflowed, List<WorkerSnapshot> workers) {
    static final UnsavedChanges NONE = new UnsavedChanges(0, 0, 0, false, false, List.of());

    /** Number of unsaved changes. */
    public long waiting() {
        return end - from;
    }
}
