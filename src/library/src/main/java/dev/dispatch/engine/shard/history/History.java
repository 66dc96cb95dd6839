package dev.dispatch.engine.shard.history;

import dev.dispatch.engine.shard.mailbox.Rejections;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last attempts of a worker, as an immutable linked list that begins with the latest. A node is called a line.
 * Equal texts are shared between all workers.
 *
 * @param at when the attempt began, in epoch milliseconds
 * @param dueAt when its turn was due, which is the same in each attempt of that turn. {@link #NO_DUE_TIME} for a
 *     message, and in a line of an earlier version
 * @param count how many attempts in a row this line stands for; the other components describe the last of them
 * @param instance the name of the instance that ran the attempt. Earlier versions have stored its host
 * @param message the beginning of the failure's message, or the type of the message that was handled or dropped; else
 *     null
 * @param trace the id of the attempt's trace; null if none is kept
 */
public record History(
        long at,
        long dueAt,
        int tookMillis,
        Outcome outcome,
        int count,
        String instance,
        @Nullable String message,
        @Nullable String trace,
        @Nullable History earlier) {
    /** The heap for a line without its texts. */
    public static final int LINE_BYTES = 56;

    public static final long NO_DUE_TIME = Long.MIN_VALUE;

    private static final int MAX_LINES = 10;
    private static final int MAX_MESSAGE = 200;
    private static final int FIELDS = 8;

    /** Successful turns that are less than this time apart share one line. */
    private static final long FREQUENT_MILLIS = 50_000;

    /** How many lines a failing worker keeps with {@link Detail#MINIMAL}. */
    private static final int MINIMAL_LINES = 3;

    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cs}]");

    /** How an attempt has ended. The names are part of the protocol and of stores. */
    public enum Outcome {
        COMPLETED,
        FINISHED,
        FAILED,
        /** Its instance ended or ran out of memory. */
        LOST,
        /** Has handled a message. */
        RECEIVED,
        /** Has dropped a message, because its idempotency key was used. */
        DUPLICATE,
        /** Has failed, and the recurring job has then dropped its run. */
        SKIPPED;

        public boolean isFailure() {
            return this == FAILED || this == SKIPPED;
        }
    }

    /** The level of detail that a shard can afford for each history. */
    public enum Detail {
        /** Each attempt that is not frequent. */
        ALL,
        /** Failures, and the counts of the turns between them. */
        FAILURES,
        /** The latest failures, until a turn succeeds. */
        MINIMAL
    }

    /** A line for one attempt, without a due time. */
    public static History of(
            long at,
            int tookMillis,
            Outcome outcome,
            String instance,
            @Nullable String message,
            @Nullable String trace) {
        return new History(
                at,
                NO_DUE_TIME,
                tookMillis,
                outcome,
                1,
                instance,
                message == null ? null : shorten(message),
                trace,
                null);
    }

    /** This history with a due time in its latest line. */
    public History withDueAt(long time) {
        return with(at, time, tookMillis, count);
    }

    private static String shorten(String message) {
        String start = message.length() > MAX_MESSAGE ? message.substring(0, MAX_MESSAGE - 1) + "…" : message;
        return CONTROL.matcher(start).replaceAll(" ").intern();
    }

    /**
     * Returns a history with this line as its latest. Older lines are combined or dropped to fit the level of detail.
     */
    public History after(@Nullable History before, Detail detail) {
        boolean isSuccess = !outcome.isFailure() && outcome != Outcome.LOST;
        boolean isRoutine = isSuccess && outcome != Outcome.FINISHED;
        boolean isCounted = before != null
                && isRoutine
                && before.outcome == outcome
                && Objects.equals(before.message, message)
                && (detail != Detail.ALL || at - before.at < FREQUENT_MILLIS);
        History rest = before != null && isCounted ? before.earlier : before;
        int lines = detail != Detail.MINIMAL ? MAX_LINES : isRoutine ? 1 : MINIMAL_LINES;
        return new History(
                at,
                dueAt,
                tookMillis,
                outcome,
                before != null && isCounted ? Math.max(before.count, before.count + 1) : 1,
                instance,
                message,
                isSuccess && detail != Detail.ALL ? null : trace,
                rest == null ? null : rest.first(lines - 1));
    }

    private @Nullable History first(int lines) {
        if (lines == 0) {
            return null;
        }
        return earlier == null || length(this) <= lines ? this : before(earlier.first(lines - 1));
    }

    private History before(@Nullable History rest) {
        return new History(at, dueAt, tookMillis, outcome, count, instance, message, trace, rest);
    }

    /** This history with other times, and another duration and count in its latest line. */
    public History with(long otherAt, long otherDueAt, int otherMillis, int otherCount) {
        return new History(otherAt, otherDueAt, otherMillis, outcome, otherCount, instance, message, trace, earlier);
    }

    /** Whether another history differs only in the times, duration and count of its latest line. */
    public boolean isLike(History other) {
        return outcome == other.outcome
                && instance.equals(other.instance)
                && Objects.equals(message, other.message)
                && Objects.equals(trace, other.trace)
                && Objects.equals(earlier, other.earlier);
    }

    /** Whether the worker has rejected a message. The text of such a line begins with the type of the message. */
    public boolean isRejection() {
        String[] typeAndFailure = Objects.toString(message, "").split(" ", 2);
        return typeAndFailure.length == 2 && Rejections.reasonOf(typeAndFailure[1]) != null;
    }

    public static int length(@Nullable History history) {
        return history == null ? 0 : 1 + length(history.earlier);
    }

    /** The lines of a history, the latest first. */
    public static Stream<History> lines(@Nullable History history) {
        return Stream.iterate(history, Objects::nonNull, History::earlier);
    }

    /**
     * The text that stores and other instances get: the components of each line, separated by tabs. A due time comes
     * last, as the milliseconds from that time until the attempt began.
     */
    public static @Nullable String write(@Nullable History history) {
        if (history == null) {
            return null;
        }
        String line = history.at + "\t" + history.tookMillis + "\t" + history.outcome + "\t" + history.count + "\t"
                + history.instance + "\t" + Objects.toString(history.trace, "") + "\t"
                + Objects.toString(history.message, "")
                + (history.dueAt == NO_DUE_TIME ? "" : "\t" + (history.at - history.dueAt));
        return history.earlier == null ? line : line + "\n" + write(history.earlier);
    }

    /**
     * Reads what {@link #write} has returned. A text that somebody has damaged gives null: it must not keep a worker
     * from running.
     */
    public static @Nullable History read(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return null;
        }
        try {
            String[] lines = text.split("\n", -1);
            History history = null;
            for (int line = Math.min(lines.length, MAX_LINES) - 1; line >= 0; line--) {
                history = readLine(lines[line].split("\t", FIELDS), history);
            }
            return history;
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            System.getLogger(History.class.getName())
                    .log(System.Logger.Level.DEBUG, "Dropping a history that cannot be read", e);
            return null;
        }
    }

    private static History readLine(String[] fields, @Nullable History earlier) {
        long at = Long.parseLong(fields[0]);
        return new History(
                at,
                fields.length < FIELDS ? NO_DUE_TIME : at - Long.parseLong(fields[7]),
                Integer.parseInt(fields[1]),
                Outcome.valueOf(fields[2]),
                Integer.parseInt(fields[3]),
                fields[4].intern(),
                fields[6].isEmpty() ? null : fields[6].intern(),
                fields[5].isEmpty() ? null : fields[5],
                earlier);
    }
}
