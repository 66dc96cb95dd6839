package dev.dispatch.worker;

import dev.dispatch.roster.Roster;
import dev.dispatch.roster.Task;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;

/** Says when turns are due. If several turns are missed, one late turn replaces them. */
public final class Schedule {
    private static final Schedule ONCE =
            new Schedule((last, now, changed) -> changed ? now : Roster.NEVER, 0, false, Roster.NEVER);

    private static final long MIN_STEP_MILLIS = 250;
    private static final long MAX_STEP_MILLIS = 500;

    /** Times are in epoch milliseconds. */
    private interface Rule {
        /**
         * Returns when the next turn is due, or {@link Roster#NEVER}.
         *
         * @param last the deadline of the last turn, or {@link Task#NO_TURN}
         * @param changed whether somebody has enlisted or updated the worker since
         */
        long next(long last, long now, boolean changed);
    }

    private final Rule rule;
    private final long interval;
    private final boolean isCron;

    /** Of {@link #at}; else {@link Roster#NEVER}. */
    private final long time;

    private Schedule(Rule rule, long interval, boolean isCron, long time) {
        this.time = time;
        this.isCron = isCron;
        this.rule = rule;
        this.interval = interval;
    }

    /** One turn immediately after the worker is enlisted or updated. */
    public static Schedule once() {
        return ONCE;
    }

    /** One turn at this time, or immediately if it is in the past. After a turn, only a later time counts; an update can set any other. */
    public static Schedule at(Instant time) {
        long due = time.isAfter(Instant.ofEpochMilli(Roster.NEVER)) ? Roster.NEVER : time.toEpochMilli();
        return new Schedule((last, now, changed) -> due > last ? due : Roster.NEVER, 0, false, due);
    }

    /** The first turn at once, and then one in each interval. The second turn can come up to half a second early. */
    public static Schedule every(Duration interval) {
        long millis = interval.toMillis();
        if (millis < 1) {
            throw new IllegalArgumentException("The interval must be at least 1 ms, not " + interval);
        }
        return new Schedule(
                (last, now, changed) -> {
                    if (last == Task.NO_TURN) {
                        return now;
                    }
                    long next = roundDown(last + millis, millis);
                    if (next > now) {
                        return next;
                    }
                    return changed ? now : next + ((now - next) / millis + 1) * millis;
                },
                millis,
                false,
                Roster.NEVER);
    }

    /**
     * Turns at the times of a cron expression of Spring, such as {@code 0 30 2 * * *} for half past two. If the clocks skip a time, its turn
     * is delayed by the length of the gap; if they repeat a time, it has one turn.
     */
    public static Schedule cron(String expression, ZoneId zone) {
        CronExpression times = CronExpression.parse(expression);
        return new Schedule((last, now, changed) -> next(times, zone, Math.max(last, now)), 0, true, Roster.NEVER);
    }

    private static long next(CronExpression times, ZoneId zone, long after) {
        @Nullable LocalDateTime local = LocalDateTime.ofInstant(Instant.ofEpochMilli(after), zone);
        long due;
        do {
            local = times.next(local);
            if (local == null) {
                return Roster.NEVER;
            }
            due = ZonedDateTime.of(local, zone).toInstant().toEpochMilli();
        } while (due <= after);
        return due;
    }

    /** Workers with the same interval share deadlines, so that more turns begin at once, which is cheaper. */
    private static long roundDown(long millis, long interval) {
        long step = Math.min(interval, Math.max(MIN_STEP_MILLIS, Math.min(MAX_STEP_MILLIS, interval / 8)));
        return millis - Math.floorMod(millis, interval) % step;
    }

    /** When the first turn of a new worker is due; {@code place} from 0 to 1 spreads many workers over the interval. */
    long first(long now, double place) {
        long due = rule.next(Task.NO_TURN, now, true);
        return interval == 0 ? due : Math.max(due, roundDown(due + (long) (interval * place), interval));
    }

    /** When a worker is due after an update; it had the schedule {@code before}, and the deadline {@code dueAt}. */
    long afterUpdate(Schedule before, long lastDueAt, long dueAt, long now) {
        if (time != Roster.NEVER && time != before.time) {
            return time;
        }
        return rule.next(
                lastDueAt, isCron ? Math.min(now, dueAt - 1) : now, true); // an overdue time of cron keeps its turn
    }

    /** When a worker is due after the turn with this deadline. */
    long afterTurn(long dueAt, long now) {
        return rule.next(dueAt, now, false);
    }
}
