package dev.dispatch.engine.shard.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.ScheduleType;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ConcurrentLruCache;

/**
 * Turns at the times of a cron expression in a zone. {@link CronTimes} has the local times, and this class handles
 * daylight saving time.
 */
public final class Cron extends Timing {
    private record Key(String expression, ZoneId zone) {}

    /**
     * When the clocks go back, an hour repeats, and only a frequent schedule fires in both passes. A schedule is
     * frequent if it has this many times between one hour before and one hour after the repeated hour.
     */
    private static final int FREQUENT = 3;

    private static final LocalDateTime ANY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);
    private static final Logger log = LoggerFactory.getLogger(Cron.class);

    /** Caches parsed expressions, because a worker is asked for its schedule after each turn. */
    private static final ConcurrentLruCache<Key, Cron> PARSED = new ConcurrentLruCache<>(4_096, Cron::new);

    private final Key key;
    private final CronTimes times;
    private final ZoneRules zone;

    private Cron(Key key) {
        super(
                ScheduleType.CRON,
                UUID.nameUUIDFromBytes((key.expression() + " " + key.zone().getId()).getBytes(UTF_8))
                        .getLeastSignificantBits());
        this.key = key;
        this.times = new CronTimes(key.expression());
        this.zone = key.zone().getRules();
        if (times.next(ANY_TIME) == null) {
            // No exception: such an expression is a common way to switch a job off
            log.warn(
                    "The cron expression '{}' matches no date, so its workers take no turns; if that is intended, use Schedule.never()",
                    key.expression());
        }
    }

    public static Timing of(String expression, ZoneId zone) {
        return PARSED.get(new Key(expression, zone));
    }

    @Override
    public String describe() {
        String exact = key.expression() + " in " + (key.zone().equals(ZoneOffset.UTC) ? "UTC" : key.zone());
        String words = CronDescription.of(key.expression());
        return words == null ? exact : words + " (" + exact + ")";
    }

    @Override
    long first(long now, double spread) {
        return after(now);
    }

    @Override
    long next(long dueAt, long now) {
        return after(Math.max(dueAt, now));
    }

    /** An overdue worker keeps a turn if this schedule has missed one, too. */
    @Override
    long nextAfterUpdate(long dueAt, long lastDueAt, long now) {
        return next(lastDueAt, Math.min(now, dueAt - 1));
    }

    @Override
    long nextAfterDeploy(long dueAt, long lastDueAt, long now, double spread) {
        return dueAt <= now && after(dueAt - 1) == dueAt ? dueAt : next(lastDueAt, now);
    }

    @Override
    long soonest(long time, long lastDueAt, long now) {
        return firstNotTaken(after(now), time, lastDueAt);
    }

    @Override
    long nearest(long time, long lastDueAt) {
        long later = after(time - 1);
        if (later == time || later == Deadline.NEVER) {
            return time;
        }
        long earlier = after(time - (later - time));
        return lastDueAt < earlier && earlier < time ? earlier : later;
    }

    /** The first time after {@code millis}. Searches the periods between the zone's clock changes one by one. */
    private long after(long millis) {
        Instant after = Instant.ofEpochMilli(millis);
        while (true) {
            Instant within = after.plusMillis(1);
            long due = inPeriod(after, zone.getOffset(within), zone.previousTransition(within.plusNanos(1)));
            ZoneOffsetTransition end = zone.nextTransition(within);
            if (due == Deadline.NEVER || end == null || due < end.getInstant().toEpochMilli()) {
                return due;
            }
            after = end.getInstant().minusMillis(1);
        }
    }

    /** The next time in a period that began with the change {@code start}, if the period had no end. */
    private long inPeriod(Instant after, ZoneOffset offset, @Nullable ZoneOffsetTransition start) {
        LocalDateTime next = times.next(LocalDateTime.ofInstant(after, offset));
        if (start == null || next == null) {
            return millis(next, offset);
        }
        if (start.isOverlap()) {
            boolean isRepeated = next.isBefore(start.getDateTimeBefore());
            return millis(isRepeated && !isFrequent(start) ? from(start.getDateTimeBefore()) : next, offset);
        }
        LocalDateTime byOldClocks = LocalDateTime.ofInstant(after, start.getOffsetBefore());
        LocalDateTime skipped = byOldClocks.isBefore(start.getDateTimeAfter()) ? times.next(byOldClocks) : null;
        return skipped != null && skipped.isBefore(start.getDateTimeAfter())
                ? Math.min(millis(next, offset), millis(skipped, start.getOffsetBefore()))
                : millis(next, offset);
    }

    private boolean isFrequent(ZoneOffsetTransition overlap) {
        LocalDateTime end = overlap.getDateTimeBefore().plusHours(1);
        return Stream.iterate(from(overlap.getDateTimeAfter().minusHours(1)), Objects::nonNull, times::next)
                        .limit(FREQUENT)
                        .filter(end::isAfter)
                        .count()
                == FREQUENT;
    }

    private @Nullable LocalDateTime from(LocalDateTime earliest) {
        return times.next(earliest.minusNanos(1));
    }

    private static long millis(@Nullable LocalDateTime time, ZoneOffset offset) {
        return time == null ? Deadline.NEVER : time.toInstant(offset).toEpochMilli();
    }
}
