package dev.dispatch.engine.store;

import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.WorkerEntry;

/** How many workers to read or write at once. The number falls as larger states are seen, to bound the memory. Not thread-safe. */
final class BatchSize {
    private static final int TARGET_BYTES = 32 << 20;
    private static final int MIN_ROWS = 500;
    private static final int MAX_ROWS = 5_000;

    private int largestStateBytes;

    int rows() {
        return largestStateBytes == 0
                ? MIN_ROWS
                : Math.max(MIN_ROWS, Math.min(MAX_ROWS, TARGET_BYTES / largestStateBytes));
    }

    /** Takes note of a worker that is loaded or saved. */
    void observe(WorkerSnapshot worker) {
        largestStateBytes = Math.max(largestStateBytes, WorkerEntry.of(worker).state().length);
    }
}
