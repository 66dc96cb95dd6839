package dev.dispatch.engine.store;

import dev.dispatch.engine.mailbox.Envelope;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.WorkerEntry;

/** How many rows to read or write at once. The number falls as larger states or messages are seen, to bound the memory. Not thread-safe. */
final class BatchSize {
    private static final int TARGET_BYTES = 32 << 20;
    private static final int MIN_ROWS = 500;
    private static final int MAX_ROWS = 5_000;

    private int largestBytes;

    int rows() {
        return largestBytes == 0 ? MIN_ROWS : Math.max(MIN_ROWS, Math.min(MAX_ROWS, TARGET_BYTES / largestBytes));
    }

    /** Takes note of a worker that is loaded or saved. */
    void observe(WorkerSnapshot worker) {
        largestBytes = Math.max(largestBytes, WorkerEntry.of(worker).state().length);
    }

    void observe(Envelope envelope) {
        largestBytes = Math.max(largestBytes, envelope.message().body().length);
    }
}
