package dev.dispatch.engine.store.tables;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The heartbeats, the reports and the member list in a simulated database, as one instance sees them. */
public class SimulatedInstanceTable extends InstanceTable {

    public static final String CLUSTER = "simulation";

    private final SimulatedRows.Connection connection;
    private final LongSupplier clock;

    /** {@code clock} is that of the database. */
    public SimulatedInstanceTable(SimulatedRows.Connection connection, LongSupplier clock) {
        super(new WorkerSchema(SimulatedTable.UNCONNECTED, false));
        this.connection = connection;
        this.clock = clock;
    }

    @Override
    public void beat(Identity self, @Nullable InetSocketAddress listening) {
        write(rows -> rows.instances.merge(
                self.process(),
                new InstanceRow(self, listening, clock.getAsLong(), clock.getAsLong(), false, false),
                (old, next) -> new InstanceRow(
                        self, listening, old.startedAt(), Math.max(next.seenAt(), old.seenAt() + 1), false, false)));
    }

    @Override
    public Contents read() {
        // Three statements, so other instances can write in between
        return new Contents(
                connection.read(rows ->
                        rows.secret == null ? Map.of() : Map.of(CLUSTER, new ClusterRow(rows.list, rows.secret))),
                connection.read(rows -> new HashMap<>(rows.reports)),
                connection.read(rows -> List.copyOf(rows.instances.values())));
    }

    @Override
    public void delete(UUID process, long seenAt) {
        write(rows -> rows.instances.computeIfPresent(process, (key, row) -> row.seenAt() <= seenAt ? null : row));
    }

    @Override
    public void register(String cluster, String secret) {
        write(rows -> rows.secret = Objects.requireNonNullElse(rows.secret, secret));
    }

    @Override
    public void compareAndSet(String cluster, long epoch, MemberList next) {
        write(rows -> rows.list = rows.secret != null && rows.list.epoch() == epoch ? next : rows.list);
    }

    @Override
    public void report(UUID process, MemberList view) {
        write(rows -> rows.reports.put(process, view));
    }

    @Override
    public void deleteReport(UUID process) {
        write(rows -> rows.reports.remove(process));
    }

    @Override
    public List<String> hosts() {
        return List.of();
    }

    private void write(Consumer<SimulatedRows> statement) {
        var _ = connection.write(rows -> {
            statement.accept(rows);
            return rows;
        });
    }
}
