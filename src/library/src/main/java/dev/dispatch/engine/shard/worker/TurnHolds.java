package dev.dispatch.engine.shard.worker;

/**
 * The times before which a worker begins no attempt, one for each reason. Times are in epoch milliseconds, and 0 means
 * no hold.
 *
 * @param update lets a caller retry an update that the shard has refused
 * @param outbox lets the relay apply the worker's rows of the outbox first
 * @param restart lets the instances restart that the worker may have crashed
 * @param turn postpones only the scheduled turn, so that messages go on
 */
public record TurnHolds(long update, long outbox, long restart, long turn) {
    /** The end of a hold whose timeout has not started yet; see {@code OutboxHandler.startTimeouts}. */
    public static final long UNTIL_FIRST_POLL = Deadline.NEVER - 1;

    public static final TurnHolds NONE = new TurnHolds(0, 0, 0, 0);

    /** The end of the holds that apply to messages too. */
    long until() {
        return Math.max(update, Math.max(outbox, restart));
    }

    public TurnHolds forUpdate(long until) {
        return new TurnHolds(until, outbox, restart, turn);
    }

    public TurnHolds forOutbox(long until) {
        return new TurnHolds(update, until, restart, turn);
    }

    public TurnHolds forRestart(long until) {
        return new TurnHolds(update, outbox, until, turn);
    }

    public TurnHolds forTurn(long until) {
        return new TurnHolds(update, outbox, restart, until);
    }

    public TurnHolds shifted(long millis) {
        return new TurnHolds(
                shifted(update, millis), shifted(outbox, millis), shifted(restart, millis), shifted(turn, millis));
    }

    private static long shifted(long until, long millis) {
        return until == 0 || until == UNTIL_FIRST_POLL ? until : until + millis;
    }
}
