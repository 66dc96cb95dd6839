package dev.dispatch.engine.turn;

import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.turn.limits.PollRounds;

/**
 * What a shard has said about its due turns, in its answers, announcements and sweeps. Only the thread of the
 * {@link TurnLoop} uses it.
 */
final class KnownDeadlines {
    private long nextTurnAt = Deadline.NEVER;
    private long nextCallAt = Deadline.NEVER;
    private boolean hasDueSuspect;

    /**
     * The earliest deadline that the shard has announced since the last poll began. An announcement can overtake the
     * answer.
     */
    private long announcedAt = Deadline.NEVER;

    private long oldestAnnouncedAt = Deadline.NEVER;

    /** Since when the oldest due turn has waited in the shard, as the last answer said. */
    private long waitingSince = Deadline.NEVER;

    /** Since when a turn is known to be due, if the shard has not answered since then. */
    private long unansweredSince = Deadline.NEVER;

    /** A shard gets an extra round for the work that a caller has just asked for; see {@link PollRounds}. */
    private long nextExtraRoundAt = Deadline.NEVER;

    private long lastExtraRoundAt;

    long nextTurnAt() {
        return nextTurnAt;
    }

    /** Whether a turn was due by this time, or in the last extra round. */
    boolean hasDueTurns(long time) {
        return nextTurnAt <= Math.max(time, lastExtraRoundAt);
    }

    /** Begins the extra round if it is due. Returns the time of the next one. */
    long advanceExtraRound(long now) {
        if (nextExtraRoundAt <= now || lastExtraRoundAt > now) { // the clock may have stepped back
            lastExtraRoundAt = now;
            nextExtraRoundAt = Deadline.NEVER;
        }
        return nextExtraRoundAt;
    }

    /** Orders the shards. Unlike {@link #nextTurnAt}, it keeps a past time, so that urgent work goes first. */
    long oldestDeadline() {
        return Math.min(nextTurnAt, oldestAnnouncedAt);
    }

    /** When a poll that skips the backlog can get an attempt for which a caller waits. */
    long nextCallAt() {
        return nextCallAt;
    }

    /** Whether a worker is due that is suspected of crashing instances. */
    boolean hasDueSuspect() {
        return hasDueSuspect;
    }

    /** How long the oldest due turn has waited in the shard, in milliseconds. Must be called about once a second. */
    long sampleWait(boolean isOwn, long now) {
        unansweredSince = isOwn && nextTurnAt <= now ? Math.min(unansweredSince, now) : Deadline.NEVER;
        return isOwn ? now - Math.min(now, Math.min(waitingSince, unansweredSince)) : 0;
    }

    /** The answer to the poll that begins now covers all earlier announcements. */
    void onPoll() {
        oldestAnnouncedAt = Deadline.NEVER;
        announcedAt = Deadline.NEVER;
    }

    void onAnswer(Poll.Answer answer) {
        nextTurnAt = Math.min(answer.nextTurnAt(), announcedAt);
        nextCallAt = answer.nextCallAt();
        hasDueSuspect = answer.hasSuspect();
        waitingSince = answer.waitingSince();
        unansweredSince = Deadline.NEVER;
    }

    void onAnnouncement(long dueAt, long extraRoundAt) {
        oldestAnnouncedAt = Math.min(oldestAnnouncedAt, dueAt);
        nextExtraRoundAt = Math.min(nextExtraRoundAt, extraRoundAt);
    }

    void expectTurnAt(long time) {
        announcedAt = Math.min(announcedAt, time);
        nextTurnAt = Math.min(nextTurnAt, time);
    }

    void expectCallAt(long time) {
        nextCallAt = Math.min(nextCallAt, time);
    }
}
