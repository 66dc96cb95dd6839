package dev.dispatch.engine.store;

import dev.dispatch.grid.sql.Database;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Rewrites the states that the first release has saved, and that PostgreSQL's {@code jsonb} refuses. One such row would make each query of a
 * user fail that looks into states. This migration is no script, because it needs {@link QueryableJson}. It is idempotent.
 */
final class QueryableStateMigration {
    private static final int PAGE_ROWS = 500;

    /** Only the states of living workers are read. */
    private static final String COLUMNS = "kind, roster, name, CASE WHEN ended_at IS NULL THEN state ELSE '' END";

    /** Leaves a row alone if another instance has saved it meanwhile. */
    private static final String UPDATE =
            "UPDATE dispatch_workers SET exact_state = state, state = ? WHERE kind = ? AND roster = ? AND name = ? AND state = ?";

    private record Row(String kind, int roster, String name, String state) {}

    private final Database database;
    private final Set<String> migratedKinds = new HashSet<>();

    QueryableStateMigration(Database database) {
        this.database = database;
    }

    /** Migrates only this kind, because an application that shares the tables may still run the first release. */
    void runIfPending(String kind) {
        if (!migratedKinds.contains(kind) && !hasMark(kind)) {
            List<Row> page = pageAfter(new Row(kind, -1, "", ""));
            while (!page.isEmpty()) {
                rewrite(page);
                page = pageAfter(page.get(page.size() - 1));
            }
        }
        migratedKinds.add(kind);
    }

    /** An instance saves a mark only after this migration. The version of the tables proves nothing, because a team may run the scripts itself. */
    private boolean hasMark(String kind) {
        String anyMark = "SELECT 1 FROM dispatch_marks WHERE kind = ?"
                + database.dialect().limit(1);
        return !database.query(jdbc -> jdbc.queryForList(anyMark, kind)).isEmpty();
    }

    private List<Row> pageAfter(Row last) {
        List<Row> page = database.query(jdbc -> JdbcClient.create(jdbc)
                .sql(RosterPages.WORKERS.select(database.dialect(), COLUMNS, PAGE_ROWS))
                .params(Map.of("kind", last.kind(), "roster", last.roster(), "name", last.name()))
                .query((row, index) -> new Row(row.getString(1), row.getInt(2), row.getString(3), row.getString(4)))
                .list());
        return page.stream().filter(row -> row.kind().equals(last.kind())).toList();
    }

    private void rewrite(List<Row> page) {
        List<Object[]> updates = new ArrayList<>();
        for (Row row : page) {
            String queryable = QueryableJson.of(row.state());
            if (!queryable.equals(row.state())) {
                updates.add(new Object[] {queryable, row.kind(), row.roster(), row.name(), row.state()});
            }
        }
        if (!updates.isEmpty()) {
            database.write(jdbc -> jdbc.batchUpdate(UPDATE, updates));
        }
    }
}
