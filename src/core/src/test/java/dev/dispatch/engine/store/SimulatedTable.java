package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.roster.Receipt;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The real table and statements in an SQLite database in memory, for the simulator. */
public final class SimulatedTable implements AutoCloseable {
    public static final String CLUSTER = "simulation";

    private final SingleConnectionDataSource source = new SingleConnectionDataSource("jdbc:sqlite::memory:", true);
    private final WorkerTable table = new Delayed(() -> {});

    private class Delayed extends WorkerTable {
        private final Runnable before;

        Delayed(Runnable before) {
            super(source, Dialect.SQLITE, "memory", CLUSTER);
            this.before = before;
        }

        @Override
        <T> T query(Function<JdbcTemplate, T> statements) {
            before.run();
            return super.query(statements);
        }
    }

    public SimulatedTable() {
        table.open();
    }

    /**
     * The table as one instance sees it.
     *
     * @param before runs before each transaction; it may wait, and throw
     * @param saved runs after a transaction that has saved workers
     * @param deletesFirst plants a bug: rows of the outbox are deleted before their workers are saved
     * @param ignoresEpoch plants a bug: a save does not check the epoch of its mandate
     */
    public StoreTable connect(
            Runnable before, Runnable saved, Supplier<Mandate> quorum, boolean deletesFirst, boolean ignoresEpoch) {
        WorkerTable connected = new Delayed(before) {
            @Override
            public Map<Row, String> save(
                    Map<RosterId, List<WorkerSnapshot>> workers,
                    Map<RosterId, List<Receipt>> receipts,
                    Map<RosterId, Long> earliestTerms) {
                if (deletesFirst) {
                    super.save(Map.of(), receipts, earliestTerms);
                }
                if (ignoresEpoch) {
                    release();
                }
                Map<Row, String> rejected = super.save(workers, receipts, earliestTerms);
                if (workers.values().stream().anyMatch(some -> !some.isEmpty())) {
                    saved.run();
                }
                return rejected;
            }
        };
        connected.obey(quorum);
        return connected;
    }

    /** The rows of the instances as one of them sees them; {@code now} is the clock of the database. */
    public InstanceTable instances(Runnable before, LongSupplier now) {
        return new InstanceTable(new Delayed(before)) {
            @Override
            String now() {
                return String.valueOf(now.getAsLong());
            }
        };
    }

    public Set<UUID> voters() {
        String voters = String.join(
                "", new JdbcTemplate(source).queryForList("SELECT voters FROM dispatch_cluster", String.class));
        return voters.isBlank()
                ? Set.of()
                : Stream.of(voters.split(" ")).map(UUID::fromString).collect(Collectors.toSet());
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
