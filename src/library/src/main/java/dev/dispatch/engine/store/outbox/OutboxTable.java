package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.OutboxRow;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.grid.roster.OutboxReceipt;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.Dialect;
import dev.dispatch.grid.sql.PostgresqlDialect;
import dev.dispatch.grid.sql.StatementPipeline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Reads and deletes the rows of {@code dispatch_outbox}, on the connections of the store. {@link OutboxInserter} and saves insert them. Thread-safe. */
public final class OutboxTable {
    private static final int SMALL_BYTES = OutboxRelay.PAGE_BYTES / OutboxRelay.PAGE;
    private static final int NAMES_PER_QUERY = 10_000;

    /** What {@link OutboxColumns#read} needs of a row {@code o}, besides its {@code state}. */
    static final String COLUMNS = """
            o.id, o.kind, o.roster, o.name, o.operation, o.created_at, o.next_turn_at, o.schedule, o.trace, \
            (SELECT CASE WHEN w.ended_at IS NOT NULL THEN w.enlisted_at END FROM dispatch_workers w \
            WHERE w.kind = o.kind AND w.roster = o.roster AND w.name = o.name) AS last_gone""";
    /**
     * The statistics of the outbox are always outdated, so each part of this query leaves the planner only one good index. With
     * {@code max(id)} or {@code kind =} in the subquery, the planner may scan all ids for each row. {@code CASE} hides conditions
     * that would make it sort the table, or search all ended workers.
     */
    private static final String SELECT_OLDEST = """
            SELECT %s, octet_length(o.state) AS bytes, CASE WHEN octet_length(o.state) <= :small THEN o.state END AS state, \
            (SELECT CASE WHEN l.operation <> 'SEND' THEN l.id END FROM dispatch_outbox l \
            WHERE l.name = o.name AND l.kind <= o.kind ORDER BY l.name DESC, l.kind DESC, l.id DESC%s) AS last_id \
            FROM dispatch_outbox o WHERE CASE WHEN o.kind IN (:kinds) AND o.roster IN (:keys) THEN 1 ELSE 0 END <> 0 \
            ORDER BY o.id%s""";

    /** Looks up each row by its id, name and kind, so either index serves. With outdated statistics, a join could scan a whole index. */
    private static final String DELETE_ARRAYS = """
            DELETE FROM dispatch_outbox WHERE ctid = ANY (ARRAY(SELECT \
            (SELECT o.ctid FROM dispatch_outbox o WHERE o.id = r.id AND o.created_at = r.created_at AND o.name = r.name AND o.kind = r.kind) \
            FROM unnest(?::int8[], ?::int8[], ?::text[], ?::text[]) AS r (id, created_at, name, kind)))""";

    /** {@code lastId} is that of the last row of the same worker, or 0 if that row is a SEND. */
    private record OldRow(PendingRow row, long lastId, long bytes) {

        boolean involvesMessages() {
            return lastId == 0 || row.is(OutboxRow.Operation.SEND);
        }
    }

    private final Database database;

    public OutboxTable(Database database) {
        this.database = database;
    }

    /**
     * Reads the oldest rows of these rosters. One statement reads the whole page, so no row overtakes an earlier row of its worker.
     *
     * @param expectsMany whether the last page was full; this costs three more round trips on PostgreSQL
     * @return empty if a row is large, or if the page is full and its workers have messages. Only an {@link OutboxSweep} bounds a page by
     *     bytes, and can tell cheaply what follows such rows
     */
    public Optional<List<PendingRow>> readOldest(Set<RosterId> rosters, int limit, boolean expectsMany) {
        Function<JdbcTemplate, List<OldRow>> select = jdbc -> selectOldest(jdbc, rosters, limit);
        List<OldRow> page = expectsMany ? database.queryByIndex(select) : database.query(select);
        if (page.stream()
                .anyMatch(old -> old.bytes() > SMALL_BYTES || (page.size() == limit && old.involvesMessages()))) {
            return Optional.empty();
        }
        Map<WorkerId, LastRows> last = new HashMap<>();
        for (OldRow old : page) {
            LastRows known =
                    LastRows.of(old.row().receipt().id(), old.row().operation()).merge(new LastRows(old.lastId(), 0));
            last.merge(old.row().workerId(), known, LastRows::merge);
        }
        return Optional.of(page.stream()
                .map(OldRow::row)
                .map(row -> row.before(Objects.requireNonNull(last.get(row.workerId()))))
                .toList());
    }

    private List<OldRow> selectOldest(JdbcTemplate jdbc, Set<RosterId> rosters, int limit) {
        Dialect dialect = database.dialect();
        return JdbcClient.create(dialect.committedOnly(jdbc))
                .sql(SELECT_OLDEST.formatted(COLUMNS, dialect.limit(1), dialect.limit(limit)))
                .param("small", SMALL_BYTES)
                .param("kinds", rosters.stream().map(RosterId::kind).collect(Collectors.toSet()))
                .param("keys", rosters.stream().map(RosterId::key).collect(Collectors.toSet()))
                .query((row, index) ->
                        new OldRow(OutboxColumns.read(row), row.getLong("last_id"), row.getLong("bytes")))
                .list();
    }

    /** The operations of the oldest rows of all rosters. */
    List<String> oldestOperations(int limit) {
        String select = "SELECT operation FROM dispatch_outbox ORDER BY id"
                + database.dialect().limit(limit);
        return database.query(jdbc -> jdbc.query(select, (row, index) -> row.getString(1)));
    }

    /** Runs queries on one connection. They see only the rows of these kinds. */
    <T> T readByWorker(Set<String> kinds, Function<OutboxIndex, T> queries) {
        return database.queryByIndex(jdbc -> queries.apply(new OutboxIndex(database.dialect(), jdbc, kinds)));
    }

    /** The workers of these rosters that committed rows hold. All rows but those of messages do. */
    public Map<RosterId, Set<String>> heldWorkers(Set<RosterId> rosters) {
        String select = "SELECT id, kind, roster, name, operation FROM dispatch_outbox WHERE id > ? ORDER BY id"
                + database.dialect().limit(NAMES_PER_QUERY);
        Map<RosterId, Set<String>> names = new HashMap<>();
        List<Long> ids = List.of(0L);
        do {
            long after = ids.get(ids.size() - 1);
            ids = database.queryByIndex(jdbc -> database.dialect()
                    .committedOnly(jdbc)
                    .query(
                            select,
                            (row, index) -> {
                                RosterId roster = new RosterId(row.getString(2), row.getInt(3));
                                if (rosters.contains(roster)
                                        && !row.getString(5).equals(OutboxRow.Operation.SEND.name())) {
                                    names.computeIfAbsent(roster, id -> new HashSet<>())
                                            .add(row.getString(4));
                                }
                                return row.getLong(1);
                            },
                            after));
        } while (ids.size() == NAMES_PER_QUERY);
        return names;
    }

    /** Counts the rows of all kinds, also of those that this instance lacks. Sorted by kind. */
    public List<OutboxBacklog> backlog() {
        return database.query(jdbc -> jdbc.query(
                "SELECT kind, count(*), min(created_at) FROM dispatch_outbox GROUP BY kind ORDER BY kind",
                (row, index) -> new OutboxBacklog(row.getString(1), row.getLong(2), row.getLong(3))));
    }

    /** Deletes applied rows, each given with its kind, in the transaction of a save. */
    public static void delete(Dialect dialect, StatementPipeline pipeline, Map<OutboxReceipt, String> rows) {
        List<Object[]> keys = rows.keySet().stream()
                .sorted(Comparator.comparingLong(OutboxReceipt::id))
                .map(row -> new Object[] {row.id(), row.createdAt(), row.name(), Objects.requireNonNull(rows.get(row))})
                .toList();
        if (dialect == Dialect.POSTGRESQL) {
            PostgresqlDialect.addWithoutScan(
                    pipeline,
                    DELETE_ARRAYS,
                    PostgresqlDialect.arrays(List.of("int8", "int8", "text", "text"), new ArrayList<>(keys)));
        } else {
            // One by one: for a list of ids, MySQL may scan the table, and wait for the rows of open transactions
            pipeline.jdbc()
                    .batchUpdate(
                            "DELETE FROM dispatch_outbox WHERE id = ? AND created_at = ? AND name = ? AND kind = ?",
                            keys);
        }
    }
}
