package dev.dispatch.engine.shard.worker;

/**
 * When a worker is due, and why. Times are in epoch milliseconds.
 *
 * @param at when its next turn is due; {@link #NEVER} if none is
 * @param schedule the fingerprint of the worker's schedule when the deadline was set; {@link #UNKNOWN} if an earlier
 *     version has stored the worker
 * @param plannedAt the time that the schedule gave. It is later than {@code at} while an extra turn is due. If a turn
 *     has chosen the deadline, it is only a placeholder that differs from {@code at}
 */
public record Deadline(long at, long schedule, long plannedAt) {
    /** The time of something that is never due. */
    public static final long NEVER = Long.MAX_VALUE;

    public static final long UNKNOWN = 0;

    /** A deadline that a schedule has given. */
    public static Deadline planned(long at, long schedule) {
        return new Deadline(at, schedule, at);
    }

    /** A deadline that overrides a schedule. */
    public static Deadline chosen(long at, long schedule) {
        return new Deadline(at, schedule, at == NEVER ? Long.MIN_VALUE : NEVER);
    }

    public boolean isPlanned() {
        return at == plannedAt;
    }
}
