package dev.dispatch.grid.roster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a lookup by name.
 *
 * @param worker the living worker; null if there is none
 * @param tombstone of the last worker of this name; null if a worker of this name is alive, or no tombstone is kept
 * @param placements of this incarnation only, latest last, at most 16; the first has no reason
 */
public record WorkerLookupResult(
        @Nullable WorkerSnapshot worker, @Nullable Tombstone tombstone, List<Placement> placements) {
    public static final WorkerLookupResult UNKNOWN = new WorkerLookupResult(null, null, List.of());
}
