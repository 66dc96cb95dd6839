package dev.dispatch.engine.shard.history;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The turns, failures, lateness and backlog of a shard in each of the last 60 minutes. Needs no timer: a turn that
 * begins adds itself to the backlog of the minutes that it has waited. Times are in epoch milliseconds. Not
 * thread-safe.
 *
 * <p>History lives in the shards. A row for each attempt would cost more than the turn, and counters of an instance
 * would end with each deploy.
 */
public final class Activity {
    /** A turn that has waited longer is overdue. A busy instance can need this margin. */
    public static final long OVERDUE_MILLIS = 5_000;

    private static final int MINUTES = 60;
    private static final long MINUTE_MILLIS = 60_000;

    private static final int MINUTE = 0;
    private static final int TURNS = 1;
    private static final int FAILURES = 2;
    private static final int LATENESS = 3;
    private static final int BACKLOG = 4;
    private static final int WIDTH = 5;

    /** A ring of rows; empty until something happens. */
    private int[] rows;

    /**
     * The figures of a minute.
     *
     * @param turns attempts that have succeeded
     * @param latenessMillis the longest wait of a turn
     * @param backlog the turns that were overdue at its end
     */
    public record Minute(Instant at, long turns, long failures, long latenessMillis, long backlog) {
        Minute plus(Minute other) {
            return new Minute(
                    at,
                    turns + other.turns,
                    failures + other.failures,
                    Math.max(latenessMillis, other.latenessMillis),
                    backlog + other.backlog);
        }
    }

    /** Takes what {@link #rows} has returned. */
    public Activity(int... rows) {
        this.rows = rows;
    }

    public int[] rows() {
        return rows.clone();
    }

    public void recordResult(boolean isFailure, long now) {
        int row = row(minute(now));
        rows[row + (isFailure ? FAILURES : TURNS)]++;
    }

    /**
     * Records the wait of a turn that begins now or is still waiting. Only a waiting turn counts in the backlog of the
     * present minute.
     */
    public void recordWait(long dueSince, long now, boolean isWaiting) {
        long present = minute(now);
        recordLateness(present, now - dueSince, isWaiting ? 1 : 0);
        for (long minute = Math.max(minute(dueSince + OVERDUE_MILLIS), present - MINUTES + 1);
                minute < present;
                minute++) {
            recordLateness(minute, (minute + 1) * MINUTE_MILLIS - dueSince, 1);
        }
    }

    private void recordLateness(long minute, long millis, int backlog) {
        int row = row(minute);
        rows[row + LATENESS] = (int) Math.min(Integer.MAX_VALUE, Math.max(rows[row + LATENESS], millis));
        rows[row + BACKLOG] += backlog;
    }

    private static long minute(long time) {
        return Math.floorDiv(time, MINUTE_MILLIS);
    }

    private int row(long minute) {
        allocate();
        int row = Math.floorMod(minute, MINUTES) * WIDTH;
        if (rows[row + MINUTE] != (int) minute) {
            Arrays.fill(rows, row, row + WIDTH, 0);
            rows[row + MINUTE] = (int) minute;
        }
        return row;
    }

    private void allocate() {
        rows = rows.length == 0 ? new int[MINUTES * WIDTH] : rows;
    }

    /** Keeps the busier of the two sides of a split in each minute. A sum would count their common past twice. */
    public void merge(Activity other) {
        for (int row = 0; row < other.rows.length; row += WIDTH) {
            allocate();
            if (Arrays.compare(rows, row, row + WIDTH, other.rows, row, row + WIDTH) < 0) {
                System.arraycopy(other.rows, row, rows, row, WIDTH);
            }
        }
    }

    /** The last hour of several shards together, the oldest minute first. */
    static List<Minute> sum(List<Activity> shards, long now) {
        return LongStream.rangeClosed(minute(now) - MINUTES + 1, minute(now))
                .mapToObj(minute -> {
                    Minute none = new Minute(Instant.ofEpochMilli(minute * MINUTE_MILLIS), 0, 0, 0, 0);
                    return shards.stream().map(each -> each.of(minute, none)).reduce(none, Minute::plus);
                })
                .toList();
    }

    private Minute of(long minute, Minute none) {
        int row = Math.floorMod(minute, MINUTES) * WIDTH;
        return rows.length == 0 || rows[row + MINUTE] != (int) minute
                ? none
                : new Minute(
                        none.at, rows[row + TURNS], rows[row + FAILURES], rows[row + LATENESS], rows[row + BACKLOG]);
    }
}
