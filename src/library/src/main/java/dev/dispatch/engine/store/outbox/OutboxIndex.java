package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.sql.Dialect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The queries of an {@link OutboxSweep}, along the index of names, kinds and ids. Valid while its connection is open. */
final class OutboxIndex {

    /** Sorts before all characters of names and kinds. So a text with this suffix is the next one in the index. */
    private static final String NEXT = "\u0001";

    /** {@code CASE} keeps the planner from using the kinds to choose a plan. */
    private static final String SELECT_ENTRIES = """
            SELECT id, kind, roster, name, operation, octet_length(state) FROM dispatch_outbox \
            WHERE %s AND CASE WHEN kind IN (:kinds) THEN 1 ELSE 0 END <> 0 ORDER BY name, kind, id%s""";

    private static final String SUMMARIZE = """
            SELECT count(*), max(CASE WHEN operation <> 'SEND' THEN id END), max(CASE WHEN operation = 'TERMINATE' THEN id END) \
            FROM dispatch_outbox WHERE name = ? AND kind = ? AND id > ?""";

    /** A place in the index, between the rows of two workers. */
    record Position(String name, String kind) {

        static final Position START = new Position(NEXT, NEXT);

        static Position before(WorkerId worker) {
            return new Position(worker.name(), worker.roster().kind());
        }

        static Position after(WorkerId worker) {
            return new Position(worker.name(), worker.roster().kind() + NEXT);
        }
    }

    /** A row without its large columns. */
    record Entry(long id, WorkerId worker, String operation, long bytes) {}

    record Summary(long rows, LastRows last) {}

    private final Dialect dialect;
    private final JdbcClient jdbc;
    private final Set<String> kinds;

    OutboxIndex(Dialect dialect, JdbcTemplate jdbc, Set<String> kinds) {
        this.dialect = dialect;
        this.jdbc = JdbcClient.create(dialect.committedOnly(jdbc));
        this.kinds = kinds;
    }

    /** One statement reads all entries of a worker, so none overtakes an earlier one. */
    List<Entry> entries(Position from, int limit) {
        List<Entry> entries = new ArrayList<>(select(dialect.afterKey("name", "kind", "id"), from, limit));
        if (dialect.pagesWithinFirstColumn() && entries.size() < limit) {
            entries.addAll(select("name >= :name", new Position(from.name() + NEXT, NEXT), limit - entries.size()));
        }
        return entries;
    }

    private List<Entry> select(String condition, Position from, int limit) {
        return jdbc.sql(SELECT_ENTRIES.formatted(condition, dialect.limit(limit)))
                .params(Map.of("name", from.name(), "kind", from.kind(), "id", 0L, "kinds", kinds))
                .query((row, index) -> new Entry(
                        row.getLong(1),
                        new WorkerId(new RosterId(row.getString(2), row.getInt(3)), row.getString(4)),
                        row.getString(5),
                        row.getLong(6)))
                .list();
    }

    /** Reads whole rows, in the order of their ids. */
    List<PendingRow> rows(Collection<Long> ids) {
        return ids.isEmpty()
                ? List.of()
                : jdbc.sql("SELECT o.state, " + OutboxTable.COLUMNS
                                + " FROM dispatch_outbox o WHERE o.id IN (:ids) ORDER BY o.id")
                        .param("ids", ids)
                        .query((row, index) -> OutboxColumns.read(row))
                        .list();
    }

    /** Returns those of these rows that are the oldest of their workers. With {@code min(id)} or {@code kind =}, the planner may scan all ids. */
    Set<Long> oldestAmong(Collection<Long> ids) {
        return jdbc.sql(
                        "SELECT o.id FROM dispatch_outbox o WHERE o.id IN (:ids) AND o.id = (SELECT f.id FROM dispatch_outbox f"
                                + " WHERE f.name = o.name AND f.kind >= o.kind ORDER BY f.name, f.kind, f.id"
                                + dialect.limit(1) + ")")
                .param("ids", ids)
                .query((row, index) -> row.getLong(1))
                .set();
    }

    /** Scans all rows of a worker after an id. */
    Summary summarize(WorkerId worker, long after) {
        return jdbc.sql(SUMMARIZE)
                .params(worker.name(), worker.roster().kind(), after)
                .query((row, index) -> new Summary(row.getLong(1), new LastRows(row.getLong(2), row.getLong(3))))
                .single();
    }

    /** 0 if the outbox is empty. */
    long lastId() {
        return jdbc.sql("SELECT id FROM dispatch_outbox ORDER BY id DESC" + dialect.limit(1))
                .query((row, index) -> row.getLong(1))
                .optional()
                .orElse(0L);
    }
}
