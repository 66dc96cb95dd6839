package dev.dispatch.engine.store;

import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.store.outbox.OutboxTable;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.Dialect;
import dev.dispatch.grid.store.StoreTable;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Fills rosters from {@code dispatch_workers}, by keyset pagination over the primary key, and adds their messages. Not thread-safe. */
final class WorkerRowLoader {
    /** Sorts before all names. It is not empty, because some databases take an empty text for null. */
    private static final String BEFORE_NAMES = " ";

    private static final String BYTES = "octet_length(state)";

    /**
     * Workers that ended before {@code :since} are selected too, but without their large columns. If the query filtered them out, one statement
     * might have to pass a million of them, and would time out.
     */
    private static final String COLUMNS = WorkerColumn.ALL.stream()
            .map(column -> WorkerColumn.LARGE.contains(column)
                    ? "CASE WHEN ended_at < :since OR %2$s > :bytes THEN NULL ELSE %1$s END AS %1$s"
                            .formatted(column.sqlName(), BYTES)
                    : column.sqlName())
            .collect(Collectors.joining(
                    ", ", "", ", CASE WHEN ended_at < :since THEN 0 ELSE " + BYTES + " END AS bytes"));

    private static final String HEAP_BYTES = "CASE WHEN ended_at IS NULL THEN %s + octet_length(name) + %s ELSE 0 END"
            .formatted(WorkerRoster.heapBytes("", new byte[0]), BYTES);

    private static final int SIZES_PER_PAGE = 1_000;

    private record RowSize(RosterId roster, Object key, long bytes) {}

    /** {@code worker} is null if it ended too long ago, or is too large for its page. */
    private record PageRow(
            RosterId roster, String name, @Nullable WorkerSnapshot worker, long bytes) {}

    private final Database database;

    WorkerRowLoader(Database database) {
        this.database = database;
    }

    /** Returns a query for the rows after the key {@code :kind, :roster, :name}. */
    static String selectPage(Dialect dialect, String columns, int size) {
        return "SELECT %s FROM dispatch_workers WHERE %s ORDER BY kind, roster, name%s"
                .formatted(columns, dialect.afterKey("kind", "roster", "name"), dialect.limit(size));
    }

    /**
     * Loads the living workers, and those that ended within the last hour; see {@link FencedTable#fill}. It reads no row twice. If
     * a page ends in a roster that is not wanted, the next page skips to the next wanted one.
     */
    void fill(Map<RosterId, WorkerRoster> empty, long now, Consumer<Map<RosterId, WorkerRoster>> receiver) {
        Map<RosterId, Set<String>> held = new OutboxTable(database).heldWorkers(empty.keySet());
        MessageTable.load(database, empty, () -> receiver.accept(Map.of()));
        PageSize size = new PageSize();
        NavigableMap<RosterId, WorkerRoster> rest = new TreeMap<>(empty);
        String after = BEFORE_NAMES;
        while (!rest.isEmpty()) {
            String kind = rest.firstKey().kind();
            PageSize.Page<PageRow> page = readPage(rest.firstKey(), after, size, now - StoreTable.ENDS_MILLIS);
            for (PageRow row : page.rows()) {
                Roster roster = rest.get(row.roster());
                if (roster != null && row.worker() != null) {
                    roster.restore(row.worker());
                }
            }
            PageRow last = page.isFull() ? page.last() : null;
            after = last != null && rest.containsKey(last.roster()) ? last.name() : BEFORE_NAMES;
            Map<RosterId, WorkerRoster> complete = last != null
                    ? rest.headMap(last.roster())
                    : database.dialect().pagesWithinFirstColumn()
                            ? rest.headMap(new RosterId(kind, Integer.MAX_VALUE))
                            : rest;
            complete.forEach((id, roster) -> held.getOrDefault(id, Set.of()).forEach(roster::holdForOutbox));
            receiver.accept(new TreeMap<>(complete));
            complete.clear();
        }
    }

    long heapBytes(RosterId roster) {
        return sum(roster, "dispatch_workers", HEAP_BYTES, "name", BEFORE_NAMES)
                + sum(roster, "dispatch_messages", MessageTable.HEAP_BYTES, "arrival", MessageTable.BEFORE_ARRIVALS);
    }

    /** Adds up the sizes page by page, because one statement for a large roster might time out in each try. */
    private long sum(RosterId roster, String table, String bytes, String key, Object beforeKeys) {
        Dialect dialect = database.dialect();
        String select = "SELECT kind, roster, %1$s, %2$s FROM %3$s WHERE %4$s ORDER BY kind, roster, %1$s%5$s"
                .formatted(key, bytes, table, dialect.afterKey("kind", "roster", key), dialect.limit(SIZES_PER_PAGE));
        long sum = 0;
        Object after = beforeKeys;
        while (true) {
            Map<String, Object> start = Map.of("kind", roster.kind(), "roster", roster.key(), key, after);
            List<RowSize> page = database.queryByIndex(jdbc -> JdbcClient.create(jdbc)
                    .sql(select)
                    .params(start)
                    .query((row, index) -> new RowSize(
                            new RosterId(row.getString(1), row.getInt(2)), row.getObject(3), row.getLong(4)))
                    .list());
            List<RowSize> own =
                    page.stream().filter(row -> row.roster().equals(roster)).toList();
            sum += own.stream().mapToLong(RowSize::bytes).sum();
            if (own.size() < SIZES_PER_PAGE) {
                return sum;
            }
            after = own.get(own.size() - 1).key();
        }
    }

    private PageSize.Page<PageRow> readPage(RosterId first, String after, PageSize size, long since) {
        return size.read(
                (rows, bytes) -> database.query(jdbc -> JdbcClient.create(
                                database.dialect().committedOnly(jdbc))
                        .sql(selectPage(database.dialect(), COLUMNS, rows))
                        .params(Map.of("kind", first.kind(), "roster", first.key(), "name", after, "since", since))
                        .param("bytes", bytes)
                        .query((row, index) -> readRow(row))
                        .list()),
                PageRow::bytes);
    }

    private static PageRow readRow(ResultSet row) throws SQLException {
        return new PageRow(
                new RosterId(row.getString("kind"), row.getInt("roster")),
                row.getString("name"),
                row.getString("state") == null ? null : WorkerColumn.read(row),
                row.getLong("bytes"));
    }
}
