package dev.dispatch.engine.store;

import dev.dispatch.engine.mailbox.Envelope;
import dev.dispatch.engine.outbox.OutboxTable;
import dev.dispatch.engine.roster.OutboxReceipt;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.WorkerRoster;
import dev.dispatch.engine.save.StoreTable;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Dialect;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Fills rosters from {@code dispatch_workers}, by keyset pagination over the primary key, and adds their messages. Not thread-safe. */
final class WorkerRowLoader {
    /** Sorts before all names. It is not empty, because some databases take an empty text for null. */
    private static final String BEFORE_NAMES = " ";

    /**
     * Workers that ended before {@code :since} are selected too, but without their large columns. If the query filtered them out, one statement
     * might have to pass a million of them, and would time out.
     */
    private static final String COLUMNS = WorkerColumn.ALL.stream()
            .map(column -> WorkerColumn.LARGE.contains(column)
                    ? "CASE WHEN ended_at < :since THEN NULL ELSE %1$s END AS %1$s".formatted(column.sqlName())
                    : column.sqlName())
            .collect(Collectors.joining(", "));

    /** {@code worker} is null if it ended too long ago. */
    private record PageRow(
            RosterId roster, String name, @Nullable WorkerSnapshot worker) {}

    private final Database database;
    private final BatchSize batchSize;

    WorkerRowLoader(Database database, BatchSize batchSize) {
        this.database = database;
        this.batchSize = batchSize;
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
        Map<RosterId, List<OutboxReceipt>> outbox = new OutboxTable(database).holdingRows();
        // The size of messages says nothing about that of states
        Map<RosterId, List<Envelope>> messages =
                MessageTable.load(database, empty.keySet(), new BatchSize(), () -> receiver.accept(Map.of()));
        NavigableMap<RosterId, WorkerRoster> rest = new TreeMap<>(empty);
        String after = BEFORE_NAMES;
        while (!rest.isEmpty()) {
            int size = batchSize.rows();
            String kind = rest.firstKey().kind();
            List<PageRow> page = readPage(rest.firstKey(), after, size, now - StoreTable.ENDS_MILLIS);
            for (PageRow row : page) {
                Roster roster = rest.get(row.roster());
                if (roster != null && row.worker() != null) {
                    roster.restore(row.worker());
                }
            }
            PageRow last = page.size() < size ? null : page.get(size - 1);
            after = last != null && rest.containsKey(last.roster()) ? last.name() : BEFORE_NAMES;
            Map<RosterId, WorkerRoster> complete = last != null
                    ? rest.headMap(last.roster())
                    : database.dialect().pagesWithinFirstColumn()
                            ? rest.headMap(new RosterId(kind, Integer.MAX_VALUE))
                            : rest;
            complete.forEach((id, roster) -> {
                messages.getOrDefault(id, List.of())
                        .forEach(message -> roster.messages().restore(message, now));
                messages.remove(id);
                outbox.getOrDefault(id, List.of()).forEach(roster::holdForOutbox);
            });
            receiver.accept(new TreeMap<>(complete));
            complete.clear();
        }
    }

    private List<PageRow> readPage(RosterId first, String after, int size, long since) {
        return database.query(jdbc -> JdbcClient.create(database.dialect().committedOnly(jdbc))
                .sql(selectPage(database.dialect(), COLUMNS, size))
                .params(Map.of("kind", first.kind(), "roster", first.key(), "name", after, "since", since))
                .query((row, index) -> readRow(row))
                .list());
    }

    private PageRow readRow(ResultSet row) throws SQLException {
        RosterId roster = new RosterId(row.getString("kind"), row.getInt("roster"));
        if (row.getString("state") == null) {
            return new PageRow(roster, row.getString("name"), null);
        }
        WorkerSnapshot worker = WorkerColumn.read(row);
        batchSize.observe(worker);
        return new PageRow(roster, worker.name(), worker);
    }
}
