package dev.dispatch.engine.store;

import dev.dispatch.engine.roster.Holds;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.Tombstone;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.sql.Upsert;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Maps a worker to the columns of {@code dispatch_workers}, and back. */
final class WorkerRow {
    static final String TABLE = "dispatch_workers";

    private static final String COLUMNS = """
            kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, \
            failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, exact_state, \
            finished, cause, attempts, stamp""";

    static final Upsert UPSERT = new Upsert(TABLE, COLUMNS, 3);

    private static final long STAMP_FACTOR = 1_000_000_007;

    private WorkerRow() {}

    static @Nullable Object[] values(RosterId roster, WorkerSnapshot worker) {
        WorkerEntry entry = WorkerEntry.of(worker);
        WorkerEntry.Failure failure = entry.failure();
        String exact = new String(entry.state(), StandardCharsets.UTF_8);
        String state = QueryableJson.of(exact);
        return new @Nullable Object[] {
            roster.kind(),
            roster.key(),
            worker.name(),
            state,
            worker.enlistedAt(),
            worker.turns(),
            worker.nextTurnAt() == Roster.NEVER ? null : worker.nextTurnAt(),
            entry.lastDueAt() == WorkerEntry.NO_TURN ? null : entry.lastDueAt(),
            entry.tookMillis(),
            entry.version(),
            entry.paused() ? 1 : 0,
            entry.failedAttempts(),
            failure == null ? null : failure.dueAt(),
            failure == null ? null : failure.since(),
            failure == null ? null : failure.at(),
            failure == null ? null : failure.message().replace('\0', QueryableJson.REPLACEMENT),
            worker.lives() ? null : worker.endedAt(),
            entry.schedule(),
            entry.plannedAt() == Roster.NEVER ? null : entry.plannedAt(),
            entry.edit(),
            state.equals(exact) ? null : exact,
            worker.cause() == null ? null : worker.cause() == Tombstone.Cause.FALLEN ? 1 : 0,
            failure == null ? 0 : failure.cause(),
            new AttemptsColumn(entry.runs(), entry.history()).write(),
            stamp(worker.enlistedAt(), entry.version(), failure == null ? 0 : failure.at())
        };
    }

    /** An earlier version changes rows without {@code finished}, {@code cause} and {@code attempts}. These count only while the stamp fits. */
    private static long stamp(long enlistedAt, long version, long failedAt) {
        return (enlistedAt * STAMP_FACTOR + version) * STAMP_FACTOR + failedAt;
    }

    static WorkerSnapshot read(ResultSet row) throws SQLException {
        boolean isStamped = row.getLong("stamp")
                == stamp(row.getLong("enlisted_at"), row.getLong("version"), row.getLong("failed_at"));
        String message = row.getString("failure");
        WorkerEntry.Failure failure = message == null
                ? null
                : new WorkerEntry.Failure(
                        row.getInt("failures"),
                        row.getLong("failed_turn_at"),
                        row.getLong("failing_since"),
                        row.getLong("failed_at"),
                        message,
                        isStamped ? row.getLong("cause") : 0);
        AttemptsColumn attempts = AttemptsColumn.read(isStamped ? row.getString("attempts") : null);
        long endedAt = row.getLong("ended_at");
        return new WorkerSnapshot(
                row.getString("name"),
                new WorkerEntry(
                        state(row),
                        row.getLong("version"),
                        time(row, "last_turn_at", WorkerEntry.NO_TURN),
                        row.getInt("took_millis"),
                        Holds.NONE,
                        attempts.runs(),
                        row.getInt("paused") != 0,
                        0,
                        failure,
                        null,
                        row.getLong("schedule"),
                        time(row, "planned_at", Roster.NEVER),
                        row.getInt("edit"),
                        attempts.history()),
                row.getLong("enlisted_at"),
                row.getInt("turn"),
                time(row, "next_turn_at", Roster.NEVER),
                endedAt,
                endedAt != 0 && isStamped ? how(row) : null);
    }

    private static Tombstone.@Nullable Cause how(ResultSet row) throws SQLException {
        int finished = row.getInt("finished");
        return row.wasNull() ? null : finished == 0 ? Tombstone.Cause.TERMINATED : Tombstone.Cause.FALLEN;
    }

    /** The original counts only while it corresponds to {@code state}, which a person or an earlier version may have changed. */
    static byte[] state(ResultSet row) throws SQLException {
        String state = row.getString("state");
        String exact = row.getString("exact_state");
        return (exact != null && QueryableJson.of(exact).equals(state) ? exact : state)
                .getBytes(StandardCharsets.UTF_8);
    }

    private static long time(ResultSet row, String column, long none) throws SQLException {
        long time = row.getLong(column);
        return row.wasNull() ? none : time;
    }

    /**
     * Rewrites JSON so that PostgreSQL's {@code jsonb} accepts it. U+0000 and unpaired surrogates become U+FFFD. Numbers beyond {@code numeric}
     * become strings, as do words such as NaN.
     *
     * <p>The result is part of the store's format: a load compares it with a stored one.
     */
    static final class QueryableJson {
        static final char REPLACEMENT = '\uFFFD';

        // The limits of numeric
        private static final int DIGITS_BEFORE_POINT = 131_072;
        private static final int DIGITS_AFTER_POINT = 16_383;

        private static final int ESCAPE_LENGTH = 6;
        private static final String SEPARATORS = "{}[],:\" \t\r\n";
        private static final Set<String> LITERALS = Set.of("true", "false", "null");
        private static final Pattern NUMBER = Pattern.compile("-?(\\d+)(?:\\.(\\d+))?(?:[eE]([+-]?\\d{1,10}))?");

        private final String json;
        private final StringBuilder result = new StringBuilder(0);

        /** The result has the JSON before this index. */
        private int copied;

        private QueryableJson(String json) {
            this.json = json;
        }

        /** Takes one pass, and returns the same string if nothing must change. */
        static String of(String json) {
            return new QueryableJson(json).rewrite();
        }

        private String rewrite() {
            int at = 0;
            while (at < json.length()) {
                char next = json.charAt(at);
                at = next == '"' ? string(at + 1) : isSeparator(next) ? at + 1 : word(at);
            }
            return copied == 0
                    ? json
                    : result.append(json, copied, json.length()).toString();
        }

        /** Returns the index after the closing quote. */
        private int string(int start) {
            int at = start;
            while (at < json.length() && json.charAt(at) != '"') {
                at = json.charAt(at) == '\\' ? escape(at) : at + 1;
            }
            return at + 1;
        }

        /** Returns the index after the escape sequence, or after both of a surrogate pair. */
        private int escape(int start) {
            int unit = codeUnit(start);
            if (unit < 0) {
                return start + 2;
            }
            int end = start + ESCAPE_LENGTH;
            if (Character.isSurrogatePair((char) unit, (char) codeUnit(end))) {
                return end + ESCAPE_LENGTH;
            }
            if (unit == 0 || Character.isSurrogate((char) unit)) {
                replace(start, end, String.valueOf(REPLACEMENT));
            }
            return end;
        }

        /** The value of a Unicode escape sequence; -1 if none begins at the index. */
        private int codeUnit(int start) {
            int end = start + ESCAPE_LENGTH;
            boolean isEscape = json.startsWith("\\u", start)
                    && end <= json.length()
                    && json.substring(start + 2, end).chars().allMatch(HexFormat::isHexDigit);
            return isEscape ? HexFormat.fromHexDigits(json, start + 2, end) : -1;
        }

        /** Returns the index after a number or another word without quotes. */
        private int word(int start) {
            int end = start;
            boolean isPlainNumber = true;
            for (; end < json.length() && !isSeparator(json.charAt(end)); end++) {
                isPlainNumber &= json.charAt(end) <= '9';
            }
            if (!isPlainNumber || end - start > DIGITS_AFTER_POINT) {
                String word = json.substring(start, end);
                if (!LITERALS.contains(word) && !isNumeric(word)) {
                    replace(start, end, '"' + word + '"');
                }
            }
            return end;
        }

        private static boolean isSeparator(char character) {
            return SEPARATORS.indexOf(character) >= 0;
        }

        private static boolean isNumeric(String word) {
            Matcher number = NUMBER.matcher(word);
            if (!number.matches()) {
                return false;
            }
            int fraction = number.group(2) == null ? 0 : number.group(2).length();
            long exponent = number.group(3) == null ? 0 : Long.parseLong(number.group(3));
            return number.group(1).length() + exponent <= DIGITS_BEFORE_POINT
                    && fraction - exponent <= DIGITS_AFTER_POINT;
        }

        private void replace(int start, int end, String replacement) {
            result.append(json, copied, start).append(replacement);
            copied = end;
        }
    }
}
