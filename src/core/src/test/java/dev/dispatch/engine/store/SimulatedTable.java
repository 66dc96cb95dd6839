package dev.dispatch.engine.store;

import dev.dispatch.engine.roster.WorkerSnapshot;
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

    /** The table as one instance sees it. {@code before} runs before each transaction; it may wait, and throw. */
    public StoreTable connect(Runnable before) {
        return new WorkerTable(source, Dialect.SQLITE, "memory", "simulation") {
            @Override
            <T> T query(Function<JdbcTemplate, T> statements) {
                before.run();
                return super.query(statements);
            }
        };
    }

    public @Nullable WorkerSnapshot row(RosterId roster, String name) {
        return table.find(roster, name).orElse(null);
    }

    @Override
    public void close() {
        source.destroy();
    }
}
