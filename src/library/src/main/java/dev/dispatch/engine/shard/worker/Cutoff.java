package dev.dispatch.engine.shard.worker;

/**
 * Decides which turns are cutoffs. A cutoff follows all messages that were sent to its worker by its deadline. For
 * example, a punctual payment must not lose against the turn that expires its order. Such a message can be in three
 * places:
 *
 * <ul>
 *   <li>In the mailbox. {@code PollHandler} then hands out the messages first.
 *   <li>In the outbox. {@code TurnLoop} looks there after it has got the turn, and postpones the turn if it finds a
 *       row.
 *   <li>Between the two, if the relay moves it after the hand-out and before the lookup. {@code OutboxHandler} then
 *       withdraws the turn.
 * </ul>
 *
 * <p>Later messages do not count, so a flood cannot starve the turn. Nor do the rows of other workers, or any backlog
 * in the outbox would delay all deadlines.
 */
public final class Cutoff {

    private Cutoff() {}

    /**
     * Whether the next scheduled turn of a worker is a cutoff, which means that its time was set in advance, and for
     * this turn alone. A periodic turn is none, because a backlog in the outbox would delay each period.
     */
    public static boolean isNextTurnOf(WorkerSnapshot worker) {
        WorkerEntry entry = worker.entry();
        long schedule = entry.schedule();
        boolean mayBePeriodic = schedule == Deadline.UNKNOWN
                || ScheduleType.EVERY.isTypeOf(schedule)
                || ScheduleType.CRON.isTypeOf(schedule);
        if (mayBePeriodic || entry.isFailing()) {
            return false;
        }
        // Each message raises the version, but leaves a time of Schedule.at as it is
        long setAt = isAtItsTime(worker) ? worker.enlistedAt() : entry.version();
        // A deadline is rounded up, so a turn that begins at once can be due a millisecond later
        return setAt < worker.nextTurnAt() - 1;
    }

    /**
     * Whether the next turn also waits for the retries of a failing message. Only the turn of {@code Schedule.at} does,
     * because a worker that repeats its turn may be about to remove the cause of the failure. Messages may fail for
     * that reason with {@code Schedule.at} too. So once a message has used up its attempts, the turn waits for no
     * further retries. Nor does it after a {@code run}.
     */
    public static boolean awaitsFailures(WorkerSnapshot worker) {
        return worker.entry().waitReason() == WaitReason.SCHEDULE
                && !worker.entry().runs().isDue()
                && isAtItsTime(worker);
    }

    /** Whether the next turn is that of {@code Schedule.at}, and not one that a turn or a caller has asked for. */
    public static boolean isAtItsTime(WorkerSnapshot worker) {
        WorkerEntry entry = worker.entry();
        return ScheduleType.AT.isTypeOf(entry.schedule())
                && entry.deadline(worker.nextTurnAt()).isPlanned();
    }
}
