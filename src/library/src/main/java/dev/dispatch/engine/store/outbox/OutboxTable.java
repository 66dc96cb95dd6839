package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.value.OutboxRow;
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
import java.util.Set;
import java.util.function.Function;

/** Reads and deletes the rows of {@code dispatch_outbox}, on the connections of the store. {@link OutboxInserter} and saves insert them. Thread-safe. */
public final class OutboxTable {
    private static final int NAMES_PER_QUERY = 10_000;

    /** Looks up each row by its id, name and kind, so either index serves. With outdated statistics, a join could scan a whole index. */
    private static final String DELETE_ARRAYS = """
            DELETE FROM dispatch_outbox WHERE ctid = ANY (ARRAY(SELECT \
            (SELECT o.ctid FROM dispatch_outbox o WHERE o.id = r.id AND o.created_at = r.created_at AND o.name = r.name AND o.kind = r.kind) \
            FROM unnest(?::int8[], ?::int8[], ?::text[], ?::text[]) AS r (id, created_at, name, kind)))""";

    private final Database database;

    public OutboxTable(Database database) {
        this.database = database;
    }

    /** Runs queries on one connection. */
    <T> T read(Function<OutboxIndex, T> queries) {
        return database.queryByIndex(jdbc -> queries.apply(new OutboxIndex(database.dialect(), jdbc)));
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
