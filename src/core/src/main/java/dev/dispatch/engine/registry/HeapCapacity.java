package dev.dispatch.engine.registry;

import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.settings.DispatchProperties;
import java.util.LongSummaryStatistics;
import org.springframework.stereotype.Component;

/**
 * Estimates how many workers fit into the memory of the cluster. Partitions are spread evenly, so the center with the smallest
 * heap is the limit. The figures are those of {@code docs/benchmarks.md}, rounded up.
 */
@Component
class HeapCapacity {
    /** One copy of a hero: 149 to 161 bytes measured. */
    private static final int BYTES_PER_COPY = 165;

    /** A center without workers, 33 MB measured, and what a large batch or a migration allocates at once. */
    private static final long RESERVED = 48L << 20;

    /** The part of the heap that can hold long-lived objects; the rest is the young generation. */
    private static final double USABLE = 0.75;

    private final Instances centers;
    private final int backups;

    HeapCapacity(Instances centers, DispatchProperties properties) {
        this.centers = centers;
        this.backups = properties.cluster().backups();
    }

    /** How many heroes fit. A local read. */
    long workers() {
        return bytes() / BYTES_PER_COPY;
    }

    /** The memory for one copy of all workers. A local read. */
    long bytes() {
        LongSummaryStatistics heaps = centers.all().stream()
                .filter(center -> center.state() == Instance.State.ACTIVE)
                .mapToLong(Instance::maxHeap)
                .filter(heap -> heap > 0)
                .summaryStatistics();
        return heaps.getCount() == 0 ? Long.MAX_VALUE : bytes(heaps.getMin(), heaps.getCount(), backups);
    }

    static long estimate(long smallestHeap, long centers, int backups) {
        return bytes(smallestHeap, centers, backups) / BYTES_PER_COPY;
    }

    private static long bytes(long smallestHeap, long centers, int backups) {
        double perCenter = Math.max(0, (double) smallestHeap * USABLE - (double) RESERVED);
        return (long) (perCenter * (double) centers / (double) Math.min(centers, 1 + backups));
    }
}
