package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.heap.HeapLimit;
import dev.dispatch.engine.cluster.heap.HeapUsage;
import dev.dispatch.grid.roster.RosterId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Decides which missing rosters fit into the heaps. The others wait in the store, until more instances have joined.
 *
 * <p>Usually all fit, so a load simply begins. Only when it has used its part of the free memory does the planner ask
 * the store for the sizes of the rest. It never gives out more than that part at once, because the backups of other
 * loads arrive meanwhile. Not thread-safe.
 */
final class LoadPlanner {

    /** A load of these rosters must stop when it has read more than {@code maxBytes}. */
    record Plan(Set<RosterId> rosters, long maxBytes) {}

    private final ToLongFunction<RosterId> sizeInStore;
    private final Map<RosterId, Long> sizes = new TreeMap<>();
    private boolean isTight;

    LoadPlanner(ToLongFunction<RosterId> sizeInStore) {
        this.sizeInStore = sizeInStore;
    }

    /** True after a load has exceeded its plan, and false once all rosters are loaded. */
    void setTight(boolean tight) {
        isTight = tight;
        sizes.clear();
    }

    Plan plan(Set<RosterId> missing, HeapUsage usage) {
        int loaders = Math.min(usage.replicas(), usage.heaps().size());
        int parts = Math.max(2, loaders);
        if (!isTight) {
            return new Plan(missing, usage.free(HeapLimit.CALLS) / parts);
        }
        sizes.keySet().retainAll(missing);
        missing.forEach(id -> sizes.computeIfAbsent(id, sizeInStore::applyAsLong));
        long rest = sizes.values().stream().mapToLong(Long::longValue).sum();
        long free = usage.free(rest * loaders <= usage.free(HeapLimit.ALL) ? HeapLimit.ALL : HeapLimit.CALLS);

        // The smallest come first, so that a large kind does not keep the others out
        Set<RosterId> chosen = new TreeSet<>();
        long bytes = 0;
        for (Map.Entry<RosterId, Long> roster :
                sizes.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList()) {
            bytes += roster.getValue();
            if (bytes <= (chosen.isEmpty() ? free : free / parts)) {
                chosen.add(roster.getKey());
            }
        }
        return new Plan(chosen, Long.MAX_VALUE);
    }
}
