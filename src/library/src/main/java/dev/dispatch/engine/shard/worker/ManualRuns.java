package dev.dispatch.engine.shard.worker;

/**
 * What calls of {@code run} and {@code Turn.snooze} have asked for since the last turn of a worker ended.
 *
 * @param isDue whether a call has asked for the next attempt, which no new deadline may postpone then
 * @param addsTurn whether one more turn follows, because a call came during an attempt
 * @param retriesAtOnce whether a call came during the running attempt, whose retry then skips the backoff
 * @param earlyRetries how many retries the calls have brought forward; their failures do not lengthen the backoff
 * @param snoozedDueAt the original deadline of a snoozed turn; {@link #NOT_SNOOZED} for any other turn
 */
public record ManualRuns(boolean isDue, boolean addsTurn, boolean retriesAtOnce, int earlyRetries, long snoozedDueAt) {
    public static final long NOT_SNOOZED = Long.MIN_VALUE;
    public static final ManualRuns NONE = new ManualRuns(false, false, false, 0, NOT_SNOOZED);

    public ManualRuns betweenAttempts() {
        return new ManualRuns(true, addsTurn, retriesAtOnce, earlyRetries, snoozedDueAt);
    }

    public ManualRuns afterAttempt() {
        return new ManualRuns(false, addsTurn, retriesAtOnce, earlyRetries, snoozedDueAt);
    }

    public ManualRuns afterTurn() {
        return addsTurn ? NONE.betweenAttempts() : NONE;
    }

    public ManualRuns afterSnooze(long dueAt) {
        return new ManualRuns(retriesAtOnce, addsTurn, false, earlyRetries, dueAt);
    }

    public boolean isSnoozed() {
        return snoozedDueAt != NOT_SNOOZED;
    }

    public ManualRuns duringAttempt() {
        return new ManualRuns(isDue, true, true, earlyRetries, snoozedDueAt);
    }

    public ManualRuns withEarlyRetry() {
        return new ManualRuns(isDue, addsTurn, false, earlyRetries + 1, snoozedDueAt);
    }

    /**
     * An update resets the backoff, and ends a snooze. Unless the present turn stays due, the added turn takes its
     * place.
     */
    public ManualRuns afterUpdate(boolean staysDue) {
        return addsTurn && staysDue
                ? new ManualRuns(isDue, true, false, 0, NOT_SNOOZED)
                : new ManualRuns(isDue || addsTurn, false, false, 0, NOT_SNOOZED);
    }

    /**
     * When a worker that was due at {@code before} is due with a new deadline. A requested turn keeps its place among
     * the messages.
     */
    public long dueAt(long before, long deadline, long now) {
        return isDue || addsTurn ? Math.min(deadline, Math.min(before, now)) : deadline;
    }
}
