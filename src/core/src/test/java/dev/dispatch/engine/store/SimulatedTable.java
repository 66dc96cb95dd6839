package dev.dispatch.engine.store;

import dev.dispatch.engine.roster.Receipt;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The real table and statements in an SQLite database in memory, for the simulator. */
public final class SimulatedTable implements AutoCloseable {
    private final SingleConnectionDataSource source = new SingleConnectionDataSource("jdbc:sqlite::memory:", true);
    private final WorkerTable table = new WorkerTable(source, Dialect.SQLITE, "memory", "simulation");

    public SimulatedTable() {
        table.open();
    }

    /**
     * The table as one instance sees it.
     *
     * @param before runs before each transaction; it may wait, and throw
     * @param deletesFirst plants a bug: rows of the outbox are deleted before their workers are saved
     */
    public StoreTable connect(Runnable before, boolean deletesFirst) {
        return new WorkerTable(source, Dialect.SQLITE, "memory", "simulation") {
            @Override
            <T> T query(Function<JdbcTemplate, T> statements) {
                before.run();
                return super.query(statements);
            }

            @Override
            public Map<Row, String> save(
                    Map<RosterId, List<WorkerSnapshot>> workers, Map<RosterId, List<Receipt>> receipts) {
                if (deletesFirst) {
                    super.save(Map.of(), receipts);
                }
                return super.save(workers, receipts);
            }
        };
    }

    public @Nullable WorkerSnapshot row(RosterId roster, String name) {
        return table.find(roster, name).orElse(null);
    }

    /** Commits a row of the outbox with the id that it has, which must be negative. */
    public void commit(OutboxRow row) {
        new Outbox(table, source).add(row);
        new JdbcTemplate(source).update("UPDATE dispatch_outbox SET id = ? WHERE id > 0", row.id());
    }

    /** The names that have rows in the outbox. */
    public List<String> outbox() {
        return new JdbcTemplate(source).queryForList("SELECT name FROM dispatch_outbox", String.class);
    }

    @Override
    public void close() {
        source.destroy();
    }
}
