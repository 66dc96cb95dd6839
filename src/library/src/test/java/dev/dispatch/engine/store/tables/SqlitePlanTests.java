package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.store.sql.Upsert;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.fixtures.TestDatabase;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** SQLite deletes a batch of expired rows without reading the others. */
class SqlitePlanTests {

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @Test
    void expiryScansNoTable(@TempDir Path folder) {
        WorkerTable table = stores.table(new ApplicationDatabase(stores.pool(TestDatabase.SQLITE.create(folder))));
        table.open();

        assertSearches(table, WorkerColumn.UPSERT, "kind = 'sites' AND ended_at < 5 AND roster IN (1, 2)");
        assertSearches(table, KeyTable.UPSERT, "expires_at < 5");
    }

    private static void assertSearches(WorkerTable table, Upsert rows, String condition) {
        String explain = "EXPLAIN QUERY PLAN " + table.database().dialect().delete(rows, condition, 1_000);

        List<String> steps = table.database().query(jdbc -> jdbc.query(explain, (row, _) -> row.getString("detail")));

        assertThat(steps)
                .anyMatch(step -> step.contains("USING PRIMARY KEY"))
                .noneMatch(step -> step.startsWith("SCAN dispatch_"));
    }
}
