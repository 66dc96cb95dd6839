package dev.dispatch.engine.shard.worker;

import org.jspecify.annotations.Nullable;

/**
 * The answer of a loaded shard to a lookup by name.
 *
 * @param worker null if there is none
 */
public record WorkerLookupResult(@Nullable WorkerSnapshot worker) {
    public static final WorkerLookupResult UNKNOWN = new WorkerLookupResult(null);
}
