package dev.dispatch.engine.outbox;

/**
 * Where the relay reads its next page. Not thread-safe.
 *
 * <p>Usually this is the beginning of the outbox. If rows there cannot be applied yet, the cursor moves past them, so that they
 * block no other rows. It returns to the beginning when it has applied as many rows as it has passed. So a steady stream of new
 * rows cannot starve the waiting ones.
 */
public final class OutboxCursor {
    public static final long START = Long.MIN_VALUE;

    private long after = START;

    /** Waiting rows minus applied rows, since the cursor was at the start. */
    private long surplus;

    /** The id after which the next page begins. */
    long after() {
        return after;
    }

    /** Records a full page. */
    void advance(long lastId, int applied, int waiting) {
        after = lastId;
        surplus += waiting - applied;
        if (surplus <= 0) {
            rewind();
        }
    }

    void rewind() {
        after = START;
        surplus = 0;
    }
}
