package dev.dispatch.engine.model.roster;

import java.util.List;

/**
 * A part of a query's result.
 *
 * @param matching number of matching workers in the roster
 * @param skipped number of those that do not come after {@link WorkerSearch#after}
 * @param workers the requested workers, in order
 */
public record Slice(int matching, int skipped, List<WorkerSnapshot> workers) {

    /** The number of workers that could have been requested. */
    public int available() {
        return matching - skipped;
    }
}
