package dev.dispatch.engine.store;

import dev.dispatch.engine.outbox.OutboxPage;
import dev.dispatch.engine.outbox.OutboxRelay;
import dev.dispatch.engine.outbox.PendingRow;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.Mark;
import dev.dispatch.engine.roster.application.WorkerRoster;
import dev.dispatch.engine.save.FencedTable;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Dialect;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The table of workers in a simulated database, as one instance sees it. */
public abstract class SimulatedTable implements FencedTable {

    /** Only tells its name. */
    static final Database UNCONNECTED = new Database(
            new SingleConnectionDataSource(),
            Dialect.POSTGRESQL,
            "The simulated store",
            WorkerSchema.names("simulation"));

    private final SimulatedRows.Connection connection;

    protected SimulatedTable(SimulatedRows.Connection connection) {
        this.connection = connection;
    }

    public OutboxRelay relay(Map<String, OutboxRelay.Kind> kinds, InstantSource clock) {
        return new OutboxRelay(
                (rosters, backoff) -> OutboxPage.of(connection.read(rows -> rows.outboxOf(rosters))), kinds, clock);
    }

    @Override
    public Map<RosterId, Mark> marks(Set<RosterId> rosters) {
        return rosters.isEmpty()
                ? Map.of()
                : connection.read(rows -> rosters.stream().collect(Collectors.toMap(id -> id, rows::mark)));
    }

    @Override
    public void fill(Map<RosterId, WorkerRoster> empty, long now, Consumer<Map<RosterId, WorkerRoster>> receiver) {
        List<PendingRow> outbox = connection.read(rows -> rows.outboxOf(empty.keySet()));
        empty.forEach((id, roster) -> {
            connection.read(rows -> rows.workersOf(id)).forEach(roster::restore);
            connection
                    .read(rows -> rows.mail.messagesOf(id))
                    .forEach(message -> roster.messages().restore(message, now));
            outbox.stream()
                    .filter(row -> row.roster().equals(id) && row.message() == null)
                    .forEach(row -> roster.holdForOutbox(row.receipt()));
            receiver.accept(Map.of(id, roster));
        });
    }

    @Override
    public Optional<WorkerSnapshot> find(RosterId roster, String name) {
        return connection.read(rows -> Optional.ofNullable(rows.worker(name)));
    }

    @Override
    public void open() {
        var unused = connection.read(rows -> rows);
    }

    @Override
    public Database database() {
        return UNCONNECTED;
    }

    @Override
    public Set<RosterId> maintain(Set<RosterId> loaded, long now) {
        return Set.of();
    }

    @Override
    public boolean createsFile(Set<RosterId> own) {
        return false;
    }

    @Override
    public int batchSize() {
        return 4;
    }
}
