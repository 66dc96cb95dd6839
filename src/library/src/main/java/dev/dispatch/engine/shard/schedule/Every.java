package dev.dispatch.engine.shard.schedule;

import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.ScheduleType;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** A turn at once, and then one in each interval. */
public final class Every extends Timing {
    private static final long ENDLESS = FOREVER.toMillis();
    private static final long MIN_STEP_MILLIS = 250;
    private static final long MAX_STEP_MILLIS = 500;

    private final long interval;

    private Every(long interval) {
        super(ScheduleType.EVERY, interval);
        this.interval = interval;
    }

    public static Timing of(Duration interval) {
        if (interval.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("The interval must be at least 1 ms, not " + interval);
        }
        return new Every(interval.compareTo(FOREVER) < 0 ? interval.toMillis() : ENDLESS);
    }

    @Override
    public String describe() {
        Duration all = Duration.ofMillis(interval);
        return interval == ENDLESS
                ? "Once"
                : inWords(List.of(
                        amount(all.toDays(), "day"),
                        amount(all.toHoursPart(), "hour"),
                        amount(all.toMinutesPart(), "minute"),
                        amount(all.toSecondsPart(), "second"),
                        amount(all.toMillisPart(), "millisecond")));
    }

    /** Leaves out amounts of 0, and says "Every hour" for a single amount of 1. */
    static String inWords(List<String> amounts) {
        String words =
                amounts.stream().filter(amount -> !amount.startsWith("0")).collect(Collectors.joining(" "));
        return "Every " + words.replaceFirst("^1 (\\w+)$", "$1");
    }

    static String amount(long count, String unit) {
        return count + " " + unit + (count == 1 ? "" : "s");
    }

    @Override
    long first(long now, double spread) {
        return interval == ENDLESS ? now : Math.max(now, roundDown(now + (long) (interval * spread)));
    }

    @Override
    long next(long dueAt, long now) {
        long next = following(dueAt);
        return next > now ? next : next + ((now - next) / interval + 1) * interval;
    }

    @Override
    long nextAfterUpdate(long dueAt, long lastDueAt, long now) {
        return lastDueAt == WorkerEntry.NO_TURN ? now : Math.max(now, following(lastDueAt));
    }

    /** Spreads the workers that would be overdue, or have had no turn, over the interval. */
    @Override
    long nextAfterDeploy(long dueAt, long lastDueAt, long now, double spread) {
        if (lastDueAt != WorkerEntry.NO_TURN && following(lastDueAt) > now) {
            return following(lastDueAt);
        }
        return dueAt - now <= interval ? dueAt : first(now, spread);
    }

    @Override
    long soonest(long time, long lastDueAt, long now) {
        return firstNotTaken(now + 1 + Math.floorMod(time - now - 1, interval), time, lastDueAt);
    }

    private long following(long dueAt) {
        return interval == ENDLESS ? Deadline.NEVER : roundDown(dueAt + interval);
    }

    /** Workers with the same interval share deadlines, so that more turns begin at once, which is cheaper. */
    private long roundDown(long millis) {
        long step = Math.min(interval, Math.clamp(interval / 8, MIN_STEP_MILLIS, MAX_STEP_MILLIS));
        return millis - Math.floorMod(millis, interval) % step;
    }
}
