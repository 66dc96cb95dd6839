package dev.dispatch.engine.roster;

/**
 * Until when the next attempt of a worker waits, for each reason. The end of one hold leaves the others in place. Times are in epoch
 * milliseconds, and 0 is no hold.
 *
 * @param update a caller retries an update that the roster has refused
 * @param outbox a committed change is not applied yet
 * @param restart the instances that the worker may have crashed start again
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
