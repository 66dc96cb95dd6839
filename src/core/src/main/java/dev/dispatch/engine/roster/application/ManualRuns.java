package dev.dispatch.engine.roster.application;

/**
 * What calls of {@code run} have asked for since the present turn of a worker began.
 *
 * @param addsTurn whether one more turn follows, because a call came during an attempt
 * @param retriesAtOnce whether a call came during the running attempt, whose retry then skips the backoff
 * @param earlyRetries how many retries the calls have brought forward; their failures do not lengthen the backoff
 */
public record ManualRuns(boolean addsTurn, boolean retriesAtOnce, int earlyRetries) {
    public static final ManualRuns NONE = new ManualRuns(false, false, 0);

    ManualRuns duringAttempt() {
        return new ManualRuns(true, true, earlyRetries);
    }

    ManualRuns withEarlyRetry() {
        return new ManualRuns(addsTurn, false, earlyRetries + 1);
    }

    /** An update resets the backoff. Unless the present turn stays due, the added turn takes its place. */
    ManualRuns afterUpdate(boolean staysDue) {
        return addsTurn && staysDue ? new ManualRuns(true, false, 0) : NONE;
    }
}
