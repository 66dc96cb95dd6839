package dev.dispatch.engine.store.outbox;

import java.util.List;

/**
 * Rows of the outbox. Those of each worker begin with its oldest row, are in the order of their ids, and have no gap.
 */
public record OutboxPage(List<PendingRow> rows, Rest rest) {

    /** A page ends with the row that exceeds this size. */
    public static final int MAX_BYTES = 4 << 20;

    /** What the outbox has besides, apart from the rows that the {@link WorkerBackoff} postpones. */
    public enum Rest {
        NONE,
        /** Rows that did not fit, and that a new pass over the outbox must read. */
        NEXT_PASS,
        /** Rows that the present pass has not reached yet. */
        NEXT_PAGE
    }

    /** A page with all rows. */
    public static OutboxPage of(List<PendingRow> rows) {
        return new OutboxPage(rows, Rest.NONE);
    }
}
