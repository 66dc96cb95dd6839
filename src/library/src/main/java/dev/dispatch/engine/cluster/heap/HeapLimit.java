package dev.dispatch.engine.cluster.heap;

/**
 * How far something may fill the heap of an instance. Each limit leaves room for the work that empties the heap again.
 */
public enum HeapLimit {
    CALLS(1),

    /** Committed rows get in before new calls. */
    OUTBOX(1.05),

    /** If waiting messages have filled the heap, their receivers must still be able to change other workers. */
    TURNS(1.1),

    /**
     * All that a heap can hold. Only the end of a load goes this far, because a full instance is better than missing
     * workers.
     */
    ALL(1.2);

    /**
     * The heap of an instance without workers (33 MB measured), plus what a large batch or a migration allocates at
     * once.
     */
    private static final long RESERVED = 48L << 20;

    /** The part of the heap that can hold long-lived objects; the rest is the young generation. */
    private static final double USABLE = 0.75;

    private final double factor;

    HeapLimit(double factor) {
        this.factor = factor;
    }

    /** The bytes for all replicas in a heap of this size. */
    public long of(long maxHeap) {
        long usable = Math.max(
                (long) ((double) maxHeap * USABLE) - RESERVED, maxHeap / 8); // the estimate leaves nothing of 64 MB
        return (long) (factor * (double) usable) + (this == ALL ? Math.min(24 << 20, maxHeap / 5) : 0);
    }
}
