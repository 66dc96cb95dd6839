package dev.dispatch.store;

import dev.dispatch.roster.Roster;
import dev.dispatch.roster.Task;
import dev.dispatch.roster.Task.Deadline;
import dev.dispatch.roster.Tombstone;
import dev.dispatch.roster.WorkerSnapshot;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/** The workers whose turns run once, in {@code dispatch_workers}. Every method can throw a {@link StoreException}. */
final class TaskTable extends Database implements Dialect.Upsert {
    /** Older ends are not loaded: no late command or merge needs them. */
    private static final long ENDS_MILLIS = 3_600_000;

    /** Bounds the memory of a statement to 32 MB with the largest states. */
    static final int BATCH_SIZE = 500;

    /** Positions of an earlier roster are lower: a roster has fewer changes than this per millisecond. */
    private static final long POSITIONS_PER_MILLI = 1_000;

    private static final List<String> COLUMNS = List.of(
            "kind",
            "roster",
            "name",
            "state",
            "enlisted_at",
            "turn",
            "next_turn_at",
            "last_turn_at",
            "took_millis",
            "version",
            "paused",
            "failures",
            "failed_turn_at",
            "failing_since",
            "failed_at",
            "failure",
            "ended_at");

    TaskTable(DataSource dataSource, Dialect dialect, String place) {
        super(dataSource, dialect, place, "");
    }

    /** Creates or upgrades the table. */
    void open() {
        migrate("workers", "dispatch_history");
    }

    /** The kinds that have living workers. */
    List<String> kinds() {
        return read(jdbc ->
                jdbc.queryForList("SELECT DISTINCT kind FROM dispatch_workers WHERE ended_at IS NULL", String.class));
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    /** A version replaces an earlier one. It also replaces an equal one, as a merge can change the state and raise the turn. An end is final. */
    @Override
    public String sql(String source, List<String> parameters) {
        List<String> changes = COLUMNS.stream()
                .skip(3) // the key
                .map(column -> column + " = excluded." + column)
                .toList();
        return """
                INSERT INTO dispatch_workers AS old (%s) %s (%s) ON CONFLICT (kind, roster, name) DO UPDATE SET %s \
                WHERE excluded.enlisted_at > old.enlisted_at OR excluded.enlisted_at = old.enlisted_at \
                AND old.ended_at IS NULL AND (excluded.ended_at IS NOT NULL OR (excluded.version, excluded.turn) >= (old.version, old.turn))""".formatted(
                        String.join(", ", COLUMNS), source, String.join(", ", parameters), String.join(", ", changes));
    }

    /** Saves the last of these workers of each name. Late and repeated calls are harmless. */
    void save(String kind, int roster, List<WorkerSnapshot> workers) {
        Map<String, WorkerSnapshot> latest = new TreeMap<>(); // in one order, so that two centers cannot deadlock
        workers.forEach(worker ->
                latest.merge(worker.name(), worker, (old, next) -> next.enlistedAt() < old.enlistedAt() ? old : next));
        List<WorkerSnapshot> distinct = List.copyOf(latest.values());
        for (int from = 0; from < distinct.size(); from += BATCH_SIZE) {
            List<@Nullable Object[]> rows =
                    distinct.subList(from, Math.min(distinct.size(), from + BATCH_SIZE)).stream()
                            .map(worker -> row(kind, roster, worker))
                            .toList();
            write(jdbc -> {
                dialect.save(jdbc, this, rows);
                return rows;
            });
        }
    }

    private static @Nullable Object[] row(String kind, int roster, WorkerSnapshot worker) {
        Task task = (Task) worker.state();
        Task.Failure failure = task.failure();
        return new @Nullable Object[] {
            kind,
            roster,
            worker.name(),
            new String(task.state(), StandardCharsets.UTF_8),
            worker.enlistedAt(),
            worker.turns(),
            worker.nextTurnAt() == Roster.NEVER ? null : worker.nextTurnAt(),
            task.lastDueAt() == Task.NO_TURN ? null : task.lastDueAt(),
            task.tookMillis(),
            task.version(),
            task.paused() ? 1 : 0,
            task.failedAttempts(),
            failure == null ? null : failure.dueAt(),
            failure == null ? null : failure.since(),
            failure == null ? null : failure.at(),
            failure == null ? null : failure.message(),
            worker.lives() ? null : worker.endedAt()
        };
    }

    /** Builds a roster of the workers that live, and of those that ended within the last hour. */
    Roster load(String kind, int roster, long now) {
        Roster loaded = Roster.stored(Task.TYPE, now * POSITIONS_PER_MILLI);
        List<WorkerSnapshot> page = List.of();
        do {
            String last = page.isEmpty() ? "" : page.get(page.size() - 1).name();
            page = read(jdbc -> load(jdbc, kind, roster, last, now - ENDS_MILLIS));
            page.forEach(loaded::restore);
        } while (page.size() == BATCH_SIZE);
        return loaded;
    }

    private static List<WorkerSnapshot> load(JdbcTemplate jdbc, String kind, int roster, String last, long endedAfter) {
        return jdbc.query(
                "SELECT " + String.join(", ", COLUMNS)
                        + " FROM dispatch_workers WHERE kind = ? AND roster = ? AND name > ? "
                        + "AND (ended_at IS NULL OR ended_at >= ?) ORDER BY name LIMIT ?",
                (row, index) -> read(row),
                kind,
                roster,
                last,
                endedAfter,
                BATCH_SIZE);
    }

    private static WorkerSnapshot read(ResultSet row) throws SQLException {
        String message = row.getString("failure");
        Task.Failure failure = message == null
                ? null
                : new Task.Failure(
                        row.getInt("failures"),
                        row.getLong("failed_turn_at"),
                        row.getLong("failing_since"),
                        row.getLong("failed_at"),
                        message);
        long endedAt = row.getLong("ended_at");
        return new WorkerSnapshot(
                row.getString("name"),
                new Task(
                        row.getString("state").getBytes(StandardCharsets.UTF_8),
                        row.getLong("version"),
                        time(row, "last_turn_at", Task.NO_TURN),
                        row.getInt("took_millis"),
                        0,
                        row.getInt("paused") != 0,
                        0,
                        failure,
                        null,
                        Deadline.UNKNOWN,
                        Roster.NEVER,
                        0),
                row.getLong("enlisted_at"),
                row.getInt("turn"),
                time(row, "next_turn_at", Roster.NEVER),
                endedAt,
                endedAt == 0 ? null : Tombstone.Cause.TERMINATED);
    }

    private static long time(ResultSet row, String column, long none) throws SQLException {
        long time = row.getLong(column);
        return row.wasNull() ? none : time;
    }

    /** Ends the workers that live in the store, but not in the cluster. */
    void endMissing(String kind, int roster, Set<String> living, long endedAt) {
        String where = " FROM dispatch_workers WHERE kind = ? AND roster = ? AND ended_at IS NULL AND enlisted_at < ?";
        List<Object[]> ended = read(jdbc ->
                        jdbc.queryForList("SELECT name" + where, String.class, kind, roster, endedAt).stream())
                .filter(name -> !living.contains(name))
                .map(name -> new Object[] {endedAt, kind, roster, name})
                .toList();
        write(jdbc -> jdbc.batchUpdate(
                "UPDATE dispatch_workers SET ended_at = ? WHERE kind = ? AND roster = ? AND name = ?", ended));
    }

    /** Deletes the rows of workers that ended more than an hour ago. */
    void deleteEnded(String kind, int roster, long now) {
        write(jdbc -> jdbc.update(
                "DELETE FROM dispatch_workers WHERE kind = ? AND roster = ? AND ended_at < ?",
                kind,
                roster,
                now - ENDS_MILLIS));
    }
}
