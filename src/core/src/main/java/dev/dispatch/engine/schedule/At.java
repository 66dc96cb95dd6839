package dev.dispatch.engine.schedule;

import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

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
    public String describe() {
        LocalDateTime utc = LocalDateTime.ofInstant(Instant.ofEpochMilli(time), ZoneOffset.UTC);
        return "Once, at %s %s UTC"
                .formatted(utc.toLocalDate(), utc.toLocalTime().withNano(0));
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
        boolean isUnknown = before.schedule() == Deadline.UNKNOWN;
        if (!isUnknown && !(hasTypeOf(before) && before.isPlanned())) {
            return super.afterDeploy(before, last, now, place);
        }
        // A deadline that keeps its old fingerprint gets the new time by the next update
        if (before.at() == Roster.NEVER) {
            return time > last ? before : Deadline.planned(Roster.NEVER, fingerprint);
        }
        boolean staysAsItIs = time > before.at() || (time <= last && !isUnknown);
        return staysAsItIs ? before : super.afterDeploy(before, last, now, place);
    }
}
