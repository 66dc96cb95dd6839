package dev.dispatch.schedule;

import dev.dispatch.roster.Roster;
import dev.dispatch.roster.Task.Deadline;
import java.time.Instant;

/** One turn at a time. */
public final class At extends Timing {
    private static final Instant EARLIEST = Instant.EPOCH.minus(FOREVER);
    private static final Instant LATEST = Instant.EPOCH.plus(FOREVER);

    private final long time;

    private At(long time) {
        super(3, time);
        this.time = time;
    }

    public static Timing of(Instant time) {
        return time.isAfter(LATEST) ? new Never() : new At((time.isBefore(EARLIEST) ? EARLIEST : time).toEpochMilli());
    }

    @Override
    long first(long now, double place) {
        return time;
    }

    @Override
    long next(long dueAt, long now) {
        return time > dueAt ? time : Roster.NEVER;
    }

    @Override
    long updated(long dueAt, long last, long now) {
        return time;
    }

    @Override
    long deployed(long dueAt, long last, long now, double place) {
        return time > last ? Math.max(time, now) : Roster.NEVER;
    }

    /**
     * A time that replaces another one only brings a waiting turn forward. The application may compute the time from the clock, as in "tomorrow
     * at nine": each restart would then postpone the turn, or repeat it.
     */
    @Override
    public Deadline afterDeploy(Deadline before, long last, long now, double place) {
        if (!hasTypeOf(before) && before.schedule() != Deadline.UNKNOWN) {
            return super.afterDeploy(before, last, now, place);
        }
        boolean isOver = before.at() == Roster.NEVER;
        if (time > (isOver ? last : before.at())
                && (isOver || before.isPlanned() || before.schedule() == Deadline.UNKNOWN)) {
            return before; // with its old fingerprint, so that an update applies the new time
        }
        return isOver ? Deadline.planned(Roster.NEVER, fingerprint) : super.afterDeploy(before, last, now, place);
    }
}
