package dev.dispatch.worker;

import dev.dispatch.engine.shard.schedule.At;
import dev.dispatch.engine.shard.schedule.Cron;
import dev.dispatch.engine.shard.schedule.Every;
import dev.dispatch.engine.shard.schedule.Never;
import dev.dispatch.engine.shard.schedule.Once;
import dev.dispatch.engine.shard.schedule.Timing;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/**
 * Says when turns are due. If several turns are missed, one late turn replaces them.
 *
 * <p>An update that leaves the schedule as it is keeps the deadline, except with {@link #once}. If a deploy changes the
 * schedule of a state, the new one applies within seconds; a turn that is due or {@linkplain Turn#next chosen} comes
 * first. If a shorter interval makes many workers overdue, Dispatch spreads their turns over that interval.
 *
 * <p>If a clock that was more than 10 s ahead is set back, the turns go on within seconds. A repeating schedule then
 * follows the corrected clock, so {@link Turn#dueAt} goes back too. Dispatch does not correct a time in a state, or a
 * delay that is longer than the error of the clock.
 *
 * <p>Times are rounded up to a millisecond. A busy kind takes its turns in batches, which delays a turn by up to 125
 * ms, and by at most 1/16 of the shortest interval among the workers that have just run.
 */
public final class Schedule {
    private static final Schedule ONCE = new Schedule(new Once());
    private static final Schedule NEVER = new Schedule(new Never());

    /** The engine reads it by reflection, so that it stays out of the API. */
    @SuppressWarnings("UnusedVariable")
    private final Timing timing;

    private Schedule(Timing timing) {
        this.timing = timing;
    }

    /** One turn immediately after the worker is enlisted or updated. */
    public static Schedule once() {
        return ONCE;
    }

    /** No turn until somebody runs the worker, or gives it a state with another schedule. */
    public static Schedule never() {
        return NEVER;
    }

    /**
     * One turn at this time, or immediately if it is in the past. A new state with another time gives another turn,
     * even if that time is earlier. A deploy that changes the time can bring a waiting turn forward, but never
     * postpones or repeats it.
     *
     * <p>A message moves the turn only if the new state gives another time than the former state. So it does not
     * postpone {@code at(now().plus(…))}, and frequent messages cannot keep that turn from running. For an idle
     * timeout, call {@link Turn#next} in {@link Receiver#receive}, or keep the time in the state.
     *
     * <p>A deploy does not postpone a turn, because {@code at(now().plus(…))} would then move with each restart. To
     * apply a later time, call {@link Workers#update}.
     *
     * <p>The oldest deadline goes first. So a worker with {@code at(createdAt.minus(Duration.ofHours(1)))} passes a
     * backlog of the last hour.
     */
    public static Schedule at(Instant time) {
        return new Schedule(At.of(time));
    }

    /**
     * The first turn at once, and then one in each interval. The second turn can be due up to half a second sooner, so
     * that many workers share their deadlines. {@link Workers#enlist(java.util.Map)} spreads the first turns over the
     * interval.
     *
     * @throws IllegalArgumentException if the interval is shorter than 1 ms
     */
    public static Schedule every(Duration interval) {
        return new Schedule(Every.of(interval));
    }

    /**
     * Turns at the times of a cron expression of Spring, such as {@code 0 30 2 * * *} for half past two. An expression
     * that matches no date is logged.
     *
     * <p>If the clocks skip a time, its turn is delayed by the length of the gap. If they repeat an hour, a daily time
     * has one turn, and a frequent schedule goes on through both hours. It is frequent with three or more times in that
     * hour and the two around it.
     *
     * <p>A step restarts with each hour, day or month. So {@code 0 0/45 * * * *} is due at minutes 0 and 45 of each
     * hour; use {@link #every} for an interval. If both a day of the month and a day of the week are given, both must
     * match.
     *
     * @throws IllegalArgumentException if the expression is malformed, or if a step is longer than its field, such as
     *     90 minutes
     */
    public static Schedule cron(String expression, ZoneId zone) {
        return new Schedule(Cron.of(expression, zone));
    }
}
