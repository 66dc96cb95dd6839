package dev.dispatch.grid.registry;

import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.settings.DispatchProperties;
import java.util.LongSummaryStatistics;

/**
 * Estimates the memory of the cluster that workers can use. Partitions are spread evenly, so the instance with the
 * smallest heap is the limit.
 */
public class HeapCapacity {
    /**
     * The heap of an instance without workers (33 MB measured), plus what a large batch or a migration allocates at
     * once.
     */
    private static final long RESERVED = 48L << 20;

    /** The part of the heap that can hold long-lived objects; the rest is the young generation. */
    private static final double USABLE = 0.75;

    private final Instances instances;
    private final int backups;

    public HeapCapacity(Instances instances, DispatchProperties properties) {
        this.instances = instances;
        this.backups = properties.cluster().backups();
    }

    /** The memory for one copy of all workers. A local read. */
    public long bytes() {
        LongSummaryStatistics heaps = instances.all().stream()
                .filter(instance -> instance.state() == Instance.State.ACTIVE)
                .mapToLong(Instance::maxHeap)
                .filter(heap -> heap > 0)
                .summaryStatistics();
        return heaps.getCount() == 0 ? Long.MAX_VALUE : bytes(heaps.getMin(), heaps.getCount(), backups);
    }

    public static long bytes(long smallestHeap, long instances, int backups) {
        double perInstance = Math.max(0, (double) smallestHeap * USABLE - (double) RESERVED);
        return (long) (perInstance * (double) instances / (double) Math.min(instances, 1 + backups));
    }
}
