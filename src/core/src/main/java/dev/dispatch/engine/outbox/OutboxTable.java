package dev.dispatch.engine.outbox;

import dev.dispatch.engine.roster.OutboxReceipt;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.application.NewWorker;
import dev.dispatch.engine.roster.application.WorkerEntry;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Dialect;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Reads and deletes the rows of {@code dispatch_outbox}, on the connections of the store. {@link OutboxInserter} inserts them. Thread-safe. */
public final class OutboxTable {
    /**
     * The statistics of the outbox are always outdated, so each part of this query leaves the planner only one good index. With
     * {@code max(id)} or {@code kind =} in the subquery, the planner may scan all ids for each row. {@code CASE} hides conditions
     * that would make it sort the table, or search all ended workers.
     */
    private static final String SELECT = """
            SELECT o.id, o.kind, o.roster, o.name, o.operation, o.created_at, o.state, o.next_turn_at, o.schedule, o.trace, \
            (SELECT CASE WHEN w.ended_at IS NOT NULL THEN w.enlisted_at END FROM dispatch_workers w \
            WHERE w.kind = o.kind AND w.roster = o.roster AND w.name = o.name) AS last_gone, \
            (SELECT l.id FROM dispatch_outbox l WHERE l.name = o.name AND l.kind <= o.kind \
            ORDER BY l.name DESC, l.kind DESC, l.id DESC%1$s) AS last_id \
            FROM dispatch_outbox o WHERE CASE WHEN o.kind IN (:kinds) AND o.roster IN (:keys) THEN 1 ELSE 0 END <> 0""";

    private static final String AFTER = """
             AND o.id > :after AND (SELECT f.id FROM dispatch_outbox f WHERE f.name = o.name AND f.kind >= o.kind \
            ORDER BY f.name, f.kind, f.id%1$s) > :after""";

    private final Database database;

    public OutboxTable(Database database) {
        this.database = database;
    }

    /**
     * Reads the first rows of these rosters. One statement reads the whole page, so no row overtakes an earlier row of its worker.
     *
     * @param after workers that have a row with this id or a lower one are skipped, with all their rows
     * @param expectsMany whether the last page was full; this costs three more round trips on PostgreSQL
     */
    public List<PendingRow> readPage(Set<RosterId> rosters, long after, int limit, boolean expectsMany) {
        if (!expectsMany || database.dialect() != Dialect.POSTGRESQL) {
            return database.query(jdbc -> select(jdbc, rosters, after, limit));
        }
        return database.read(jdbc -> {
            // If a vacuum has found only empty pages, PostgreSQL expects one row in a table of any size.
            // It would then sort the whole backlog for each page.
            jdbc.execute("SET LOCAL enable_sort = off; SET LOCAL idle_in_transaction_session_timeout = '30s'");
            return select(jdbc, rosters, after, limit);
        });
    }

    private List<PendingRow> select(JdbcTemplate jdbc, Set<RosterId> rosters, long after, int limit) {
        Dialect dialect = database.dialect();
        String select = SELECT + (after == OutboxCursor.START ? "" : AFTER) + " ORDER BY o.id%2$s";
        return JdbcClient.create(dialect.committedOnly(jdbc))
                .sql(select.formatted(dialect.limit(1), dialect.limit(limit)))
                .param("kinds", rosters.stream().map(RosterId::kind).collect(Collectors.toSet()))
                .param("keys", rosters.stream().map(RosterId::key).collect(Collectors.toSet()))
                .param("after", after)
                .query((row, index) -> read(row))
                .list();
    }

    private static PendingRow read(ResultSet row) throws SQLException {
        long createdAt = row.getLong("created_at");
        NewWorker worker = new NewWorker(
                row.getString("name"),
                Objects.requireNonNullElse(row.getString("state"), "").getBytes(StandardCharsets.UTF_8),
                WorkerEntry.Deadline.planned(row.getLong("next_turn_at"), row.getLong("schedule")),
                row.getString("trace"));
        return new PendingRow(
                new RosterId(row.getString("kind"), row.getInt("roster")),
                new OutboxReceipt(worker.name(), row.getLong("id"), createdAt),
                row.getString("operation"),
                worker,
                Math.max(createdAt, row.getLong("last_gone") + 1),
                row.getLong("last_id") != row.getLong("id"));
    }

    /** Identifies all committed rows, by roster. */
    public Map<RosterId, List<OutboxReceipt>> receipts() {
        return database.query(jdbc -> {
            Map<RosterId, List<OutboxReceipt>> rows = new HashMap<>();
            database.dialect()
                    .committedOnly(jdbc)
                    .query("SELECT kind, roster, name, id, created_at FROM dispatch_outbox", row -> {
                        rows.computeIfAbsent(new RosterId(row.getString(1), row.getInt(2)), id -> new ArrayList<>())
                                .add(new OutboxReceipt(row.getString(3), row.getLong(4), row.getLong(5)));
                    });
            return rows;
        });
    }

    /** Counts the rows of all kinds, also of those that this instance lacks. Sorted by kind. */
    public List<OutboxBacklog> backlog() {
        return database.query(jdbc -> jdbc.query(
                "SELECT kind, count(*), min(created_at) FROM dispatch_outbox GROUP BY kind ORDER BY kind",
                (row, index) -> new OutboxBacklog(row.getString(1), row.getLong(2), row.getLong(3))));
    }

    /**
     * Deletes applied rows in the transaction of a save. It deletes them one by one: for a list of ids, MySQL may scan the table,
     * and wait for the rows of open transactions.
     */
    public static void delete(JdbcTemplate jdbc, Stream<OutboxReceipt> rows) {
        List<Object[]> keys = rows.sorted(Comparator.comparingLong(OutboxReceipt::id))
                .map(row -> new Object[] {row.id(), row.createdAt(), row.name()})
                .toList();
        if (!keys.isEmpty()) {
            // With outdated statistics, PostgreSQL may look for the id in the index of names
            jdbc.batchUpdate("DELETE FROM dispatch_outbox WHERE id = ? AND created_at = ? AND name = ?", keys);
        }
    }
}
