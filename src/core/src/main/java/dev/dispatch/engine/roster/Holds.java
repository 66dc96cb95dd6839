package dev.dispatch.engine.roster;

/**
 * The times before which a worker begins no attempt, one for each reason. Times are in epoch milliseconds, and 0 means
 * no hold.
 *
 * @param update lets a caller retry an update that the roster has refused
 * @param outbox lets the relay apply the worker's rows of the outbox first
 * @param restart lets the instances restart that the worker may have crashed
 */
public record Holds(long update, long outbox, long restart) {
    public static final Holds NONE = new Holds(0, 0, 0);

    long until() {
        return Math.max(update, Math.max(outbox, restart));
    }

    Holds forUpdate(long until) {
        return new Holds(until, outbox, restart);
    }

    Holds forOutbox(long until) {
        return new Holds(update, until, restart);
    }

    Holds forRestart(long until) {
        return new Holds(update, outbox, until);
    }
}
