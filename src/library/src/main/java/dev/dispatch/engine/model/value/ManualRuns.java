package dev.dispatch.engine.model.value;

/**
 * What calls of {@code run} have asked for since the last turn of a worker ended.
 *
 * @param isDue whether a call has asked for the next attempt, which no new deadline may postpone then
 * @param addsTurn whether one more turn follows, because a call came during an attempt
 * @param retriesAtOnce whether a call came during the running attempt, whose retry then skips the backoff
 * @param earlyRetries how many retries the calls have brought forward; their failures do not lengthen the backoff
 */
public record ManualRuns(boolean isDue, boolean addsTurn, boolean retriesAtOnce, int earlyRetries) {
    public static final ManualRuns NONE = new ManualRuns(false, false, false, 0);

    public ManualRuns betweenAttempts() {
        return new ManualRuns(true, addsTurn, retriesAtOnce, earlyRetries);
    }

    public ManualRuns afterAttempt() {
        return new ManualRuns(false, addsTurn, retriesAtOnce, earlyRetries);
    }

    public ManualRuns afterTurn() {
        return addsTurn ? NONE.betweenAttempts() : NONE;
    }

    public ManualRuns duringAttempt() {
        return new ManualRuns(isDue, true, true, earlyRetries);
    }

    public ManualRuns withEarlyRetry() {
        return new ManualRuns(isDue, addsTurn, false, earlyRetries + 1);
    }

    /** An update resets the backoff. Unless the present turn stays due, the added turn takes its place. */
    public ManualRuns afterUpdate(boolean staysDue) {
        return addsTurn && staysDue
                ? new ManualRuns(isDue, true, false, 0)
                : new ManualRuns(isDue || addsTurn, false, false, 0);
    }

    /**
     * When a worker that was due at {@code before} is due with a new deadline. A requested turn keeps its place among
     * the messages.
     */
    public long dueAt(long before, long deadline, long now) {
        return isDue || addsTurn ? Math.min(deadline, Math.min(before, now)) : deadline;
    }
}
