package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.OutboxRow;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.grid.roster.OutboxReceipt;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.Dialect;
import dev.dispatch.grid.sql.PostgresqlDialect;
import dev.dispatch.grid.sql.StatementPipeline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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
     * The rows of other instances count for the limit, or the query would pass their whole backlog.
     */
    private static final String SELECT_NEWEST = """
            SELECT %s, octet_length(o.state) AS bytes, \
            CASE WHEN octet_length(o.state) <= :small AND o.kind IN (:kinds) AND o.roster IN (:keys) THEN o.state END AS state \
            FROM dispatch_outbox o ORDER BY o.id DESC%s""";

    /** Looks up each row by its id, name and kind, so either index serves. With outdated statistics, a join could scan a whole index. */
    private static final String DELETE_ARRAYS = """
            DELETE FROM dispatch_outbox WHERE ctid = ANY (ARRAY(SELECT \
            (SELECT o.ctid FROM dispatch_outbox o WHERE o.id = r.id AND o.created_at = r.created_at AND o.name = r.name AND o.kind = r.kind) \
            FROM unnest(?::int8[], ?::int8[], ?::text[], ?::text[]) AS r (id, created_at, name, kind)))""";

    /**
     * What the newest rows of the outbox have for some rosters.
     *
     * @param rows of the workers that are not left out, in the order of their ids
     * @param leftOut the workers that have older rows or large ones. Only an {@link OutboxSweep} can read those within bounds
     * @param isFull whether the outbox may have older rows
     * @param firstId of the rows that were read, of any roster
     */
    public record Newest(List<PendingRow> rows, Set<WorkerId> leftOut, boolean isFull, long firstId, long lastId) {}

    /** {@code content} is null if the row is large or not wanted. */
    private record NewRow(
            long id, WorkerId worker, @Nullable PendingRow content) {}

    private final Database database;

    public OutboxTable(Database database) {
        this.database = database;
    }

    /**
     * Reads the newest rows. One statement reads them all, so no row overtakes an earlier row of its worker.
     *
     * @param expectsMany whether the last result was full; PostgreSQL must then read along the index instead of sorting
     */
    public Newest readNewest(Set<RosterId> rosters, int limit, boolean expectsMany) {
        Function<JdbcTemplate, List<NewRow>> select = jdbc -> selectNewest(jdbc, rosters, limit);
        List<NewRow> all = expectsMany ? database.queryByIndex(select) : database.query(select);
        Set<WorkerId> leftOut = new HashSet<>();
        Map<WorkerId, Long> firstIds = new HashMap<>();
        for (NewRow row : all) {
            if (row.content() != null) {
                firstIds.put(row.worker(), row.id());
            } else if (rosters.contains(row.worker().roster())) {
                leftOut.add(row.worker());
            }
        }
        if (all.size() == limit && !firstIds.isEmpty()) {
            Set<Long> oldest = readByWorker(Set.of(), index -> index.oldestAmong(firstIds.values()));
            firstIds.values().removeAll(oldest);
            leftOut.addAll(firstIds.keySet());
        }
        Map<WorkerId, LastRows> later = new HashMap<>();
        Deque<PendingRow> rows = new ArrayDeque<>();
        for (NewRow row : all) {
            PendingRow content = row.content();
            if (content != null && !leftOut.contains(row.worker())) {
                rows.addFirst(content.before(
                        later.merge(row.worker(), LastRows.of(row.id(), content.operation()), LastRows::merge)));
            }
        }
        LongSummaryStatistics ids = all.stream().mapToLong(NewRow::id).summaryStatistics();
        return new Newest(List.copyOf(rows), leftOut, all.size() == limit, ids.getMin(), ids.getMax());
    }

    private List<NewRow> selectNewest(JdbcTemplate jdbc, Set<RosterId> rosters, int limit) {
        Dialect dialect = database.dialect();
        return JdbcClient.create(dialect.committedOnly(jdbc))
                .sql(SELECT_NEWEST.formatted(COLUMNS, dialect.limit(limit)))
                .param("small", SMALL_BYTES)
                .param("kinds", rosters.stream().map(RosterId::kind).collect(Collectors.toSet()))
                .param("keys", rosters.stream().map(RosterId::key).collect(Collectors.toSet()))
                .query((row, index) -> {
                    RosterId roster = new RosterId(row.getString("kind"), row.getInt("roster"));
                    return new NewRow(
                            row.getLong("id"),
                            new WorkerId(roster, row.getString("name")),
                            rosters.contains(roster) && row.getLong("bytes") <= SMALL_BYTES
                                    ? OutboxColumns.read(row)
                                    : null);
                })
                .list();
    }

    boolean hasRows() {
        String select = "SELECT id FROM dispatch_outbox" + database.dialect().limit(1);
        return !database.query(jdbc -> jdbc.queryForList(select, Long.class)).isEmpty();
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
