package dev.dispatch.engine.turn;

import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.grid.roster.Roster;

/**
 * What this instance knows about the due turns of one roster, from its answers, announcements and sweeps. Not
 * thread-safe.
 */
final class RosterForecast {
    private boolean isLoaded;
    private long nextTurnAt = Roster.NEVER;
    private long nextCallAt = Roster.NEVER;
    private boolean hasSuspect;

    /**
     * The earliest deadline that the roster has announced since the last exchange began. An announcement can overtake
     * the answer.
     */
    private long announcedAt = Roster.NEVER;

    private long oldestAnnouncedAt = Roster.NEVER;

    /** Since when the oldest due turn has waited in the roster, as the last answer said. */
    private long waitingSince = Roster.NEVER;

    /** Since when a turn is known to be due, if the roster has not answered since then. */
    private long unansweredSince = Roster.NEVER;

    /** A roster gets an extra round for the work that a caller has just asked for; see {@link ExchangeRounds}. */
    private long nextExtraRoundAt = Roster.NEVER;

    private long lastExtraRoundAt;

    long nextTurnAt() {
        return nextTurnAt;
    }

    /** Orders the rosters. Unlike {@link #nextTurnAt}, it keeps a past time, so that urgent work goes first. */
    long oldestDeadline() {
        return Math.min(nextTurnAt, oldestAnnouncedAt);
    }

    /** See {@link Exchange.Answer#nextCallAt}. */
    long nextCallAt() {
        return nextCallAt;
    }

    void expectCallAt(long time) {
        nextCallAt = Math.min(nextCallAt, time);
    }

    /** Whether a turn was due by this time, or in the last extra round. */
    boolean hasDueTurns(long time) {
        return nextTurnAt <= Math.max(time, lastExtraRoundAt);
    }

    void planExtraRound(long time, long forDeadline) {
        oldestAnnouncedAt = Math.min(oldestAnnouncedAt, forDeadline);
        nextExtraRoundAt = Math.min(nextExtraRoundAt, time);
    }

    /** Begins the extra round if it is due. Returns the time of the next one. */
    long advanceExtraRound(long now) {
        if (nextExtraRoundAt <= now || lastExtraRoundAt > now) { // the clock may have stepped back
            lastExtraRoundAt = now;
            nextExtraRoundAt = Roster.NEVER;
        }
        return nextExtraRoundAt;
    }

    /** Whether a worker is due that is suspected of crashing instances. */
    boolean hasSuspect() {
        return hasSuspect;
    }

    boolean isLoaded() {
        return isLoaded;
    }

    /** How long the oldest due turn has waited in the roster, in milliseconds. Must be called about once a second. */
    long sampleLongestWait(boolean isOwn, long now) {
        unansweredSince = isOwn && nextTurnAt <= now ? Math.min(unansweredSince, now) : Roster.NEVER;
        return isOwn ? now - Math.min(now, Math.min(waitingSince, unansweredSince)) : 0;
    }

    void setLoaded(boolean loaded) {
        isLoaded = loaded;
    }

    /** Notes a deadline that has become known outside an answer. */
    void expectTurnAt(long time) {
        announcedAt = Math.min(announcedAt, time);
        nextTurnAt = Math.min(nextTurnAt, time);
    }

    void onExchangeSent() {
        oldestAnnouncedAt = Roster.NEVER;
        announcedAt = Roster.NEVER;
    }

    void onAnswer(Exchange.Answer answer) {
        isLoaded |= answer.isAtHome();
        nextTurnAt = Math.min(answer.nextTurnAt(), announcedAt);
        nextCallAt = answer.nextCallAt();
        hasSuspect = answer.hasSuspect();
        waitingSince = answer.waitingSince();
        unansweredSince = Roster.NEVER;
    }
}
