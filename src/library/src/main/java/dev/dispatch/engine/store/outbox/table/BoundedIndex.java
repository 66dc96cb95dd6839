package dev.dispatch.engine.store.outbox.table;

import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.store.outbox.PendingRow;
import dev.dispatch.engine.store.outbox.table.DeadRowScanner.LiveRows;
import dev.dispatch.engine.store.sql.dialect.Dialects;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowMapper;

/**
 * The queries of the relay for an outbox of PostgreSQL that has many dead rows. They read only the workers that have
 * rows, each from its {@linkplain LiveRows#floor floor}, and so visit few dead rows.
 *
 * <p>After a vacuum, the planner takes a table of dead rows for empty, so a scan of a whole index looks free. Therefore
 * only one index can supply the order of each query.
 */
final class BoundedIndex extends OutboxIndex {

    /** With an equality for name and kind, the primary key could supply the order too. */
    private static final String SELECT_ENTRIES = """
            SELECT e.* FROM unnest(?::text[], ?::text[], ?::int8[]) AS w (name, kind, id), LATERAL (\
            SELECT o.id, o.kind, o.roster, o.name, o.operation, octet_length(o.state) FROM dispatch_outbox o \
            WHERE (o.name, o.kind, o.id) > (w.name, w.kind, w.id) AND (o.name, o.kind) <= (w.name, w.kind) \
            ORDER BY o.name, o.kind, o.id LIMIT %1$s) e LIMIT %1$s""";

    private static final String SELECT_NEW_WORKERS =
            "SELECT name, kind FROM dispatch_outbox WHERE id > ? ORDER BY id LIMIT " + LiveRows.MAX_WORKERS;

    private static final String SELECT_LAST_ID =
            "SELECT coalesce((SELECT id FROM dispatch_outbox WHERE id > ? ORDER BY id DESC LIMIT 1), ?)";

    private final JdbcTemplate jdbc;
    private final LiveRows live;

    /** The workers for a pass. Filled at its first query. */
    private final NavigableSet<Position> workers = new TreeSet<>();

    BoundedIndex(JdbcTemplate jdbc, LiveRows live) {
        super(Dialects.POSTGRESQL, jdbc);
        this.jdbc = jdbc;
        this.live = live;
    }

    @Override
    List<Entry> entries(Position from, Set<String> kinds, int limit) {
        if (workers.isEmpty()) {
            workers.addAll(live.firstIds().keySet());
            workers.addAll(jdbc.query(SELECT_NEW_WORKERS, (row, index) -> Position.of(row), live.newRowsAfter()));
        }
        // The next workers usually fill the window. Sending all workers each time would make a pass quadratic
        List<Entry> entries = select(workers(from, kinds).limit(limit), limit);
        boolean mayHaveMore = workers(from, kinds).skip(limit).findAny().isPresent();
        return entries.size() < limit && mayHaveMore ? select(workers(from, kinds), limit) : entries;
    }

    private Stream<Position> workers(Position from, Set<String> kinds) {
        return workers.tailSet(from).stream().filter(worker -> kinds.contains(worker.kind()));
    }

    @Override
    List<Entry> entries(WorkerId worker, int limit) {
        return entries(Set.of(worker), limit);
    }

    @Override
    List<Entry> entries(Set<WorkerId> named, int limit) {
        return select(named.stream().map(Position::before).distinct(), limit);
    }

    private List<Entry> select(Stream<Position> some, int limit) {
        return query(
                SELECT_ENTRIES.formatted(limit), some.toList(), 0, (row, index) -> entry(row, row.getLong(6), null));
    }

    /** A single id would need no order, so this method adds one that no row has. */
    @Override
    List<PendingRow> rows(Collection<Long> ids) {
        return super.rows(ids.size() == 1 ? List.of(0L, ids.iterator().next()) : ids);
    }

    @Override
    Summary summarize(WorkerId worker, long after) {
        String select = SELECT_SUMMARY + " FROM (" + SELECT_ENTRIES.formatted("ALL") + ") later";
        return query(select, List.of(Position.before(worker)), after, (row, index) -> Summary.of(row))
                .getFirst();
    }

    @Override
    long lastId() {
        return jdbc.query(SELECT_LAST_ID, (row, index) -> row.getLong(1), live.drawnId(), live.drawnId())
                .getFirst();
    }

    private <T> List<T> query(String select, List<Position> some, long afterId, RowMapper<T> mapper) {
        return jdbc.query(
                select,
                mapper,
                some.stream().map(Position::name).toArray(String[]::new),
                some.stream().map(Position::kind).toArray(String[]::new),
                some.stream()
                        .mapToLong(worker -> Math.max(afterId, live.floor(worker)))
                        .toArray());
    }
}
