package dev.dispatch.engine.outbox;

/**
 * Where the relay reads its next page. That is the beginning of the outbox, unless rows wait there. Then the cursor passes them, and returns
 * when as many other rows are applied. So any number of waiting rows blocks no others, and a stream of new rows delays no retry for good. Not
 * thread-safe.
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
