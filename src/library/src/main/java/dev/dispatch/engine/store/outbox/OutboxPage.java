package dev.dispatch.engine.store.outbox;

import java.util.List;

/** Rows of the outbox. Those of each worker begin with its oldest row, are in the order of their ids, and have no gap. */
public record OutboxPage(List<PendingRow> rows, Rest rest) {

    /** What the outbox has besides, apart from the rows that the {@link WorkerBackoff} postpones. */
    public enum Rest {
        NONE,
        /** This page has only the newest rows, and is part of no pass. The older rows need none yet. */
        BACKLOG,
        /** This page ends a pass over the outbox, but that pass may have left rows out. */
        NEXT_PASS,
        NEXT_PAGE
    }

    /** A page with all rows. */
    public static OutboxPage of(List<PendingRow> rows) {
        return new OutboxPage(rows, Rest.NONE);
    }
}
