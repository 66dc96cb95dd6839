package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.roster.OutboxReceipt;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.WorkerId;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.dialect.Dialects;
import dev.dispatch.engine.sql.session.WaitListener;
import dev.dispatch.engine.store.outbox.OutboxPage;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.PendingRow;
import dev.dispatch.engine.store.outbox.WorkerBackoff;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The table of workers in a simulated database, as one instance sees it. */
public abstract class SimulatedTable implements FencedTable {

    /** Only tells its name. */
    static final Database UNCONNECTED = new Database(
            new SingleConnectionDataSource(),
            Dialects.POSTGRESQL,
            "The simulated store",
            WorkerSchema.names("simulation"));

    private final SimulatedRows.Connection connection;
    private WaitListener waits = WaitListener.NONE;

    protected SimulatedTable(SimulatedRows.Connection connection) {
        this.connection = connection;
    }

    public OutboxRelay relay(Map<String, OutboxRelay.Kind> kinds, InstantSource clock) {
        OutboxRelay.PageReader pages = new OutboxRelay.PageReader() {
            @Override
            public OutboxPage readWorkers(Set<WorkerId> workers) {
                return OutboxPage.of(read(rows -> rows.outbox(workers::contains)));
            }

            @Override
            public OutboxPage readPass(Set<RosterId> rosters, WorkerBackoff backoff) {
                return OutboxPage.of(read(rows -> rows.outbox(worker -> rosters.contains(worker.roster()))));
            }
        };
        return new OutboxRelay(pages, this::findRepeats, kinds, clock);
    }

    private Set<OutboxReceipt> findRepeats(List<PendingRow> page, long now) {
        return read(rows -> page.stream()
                .filter(row -> rows.mail.hasKey(
                        row.receipt().name(),
                        Objects.requireNonNull(
                                Objects.requireNonNull(row.message()).key()),
                        now))
                .map(PendingRow::receipt)
                .collect(Collectors.toSet()));
    }

    @Override
    public Map<RosterId, Mark> marks(Set<RosterId> rosters) {
        return rosters.isEmpty()
                ? Map.of()
                : read(rows -> rosters.stream().collect(Collectors.toMap(id -> id, rows::mark)));
    }

    @Override
    public void fill(Map<RosterId, WorkerRoster> empty, long now, Consumer<Map<RosterId, WorkerRoster>> receiver) {
        List<PendingRow> outbox = read(rows -> rows.outbox(worker -> empty.containsKey(worker.roster())));
        empty.forEach((id, roster) -> {
            read(rows -> rows.workersOf(id)).forEach(roster::restore);
            read(rows -> rows.mail.messagesOf(id)).forEach(roster.mail()::restore);
            outbox.stream()
                    .filter(row -> row.roster().equals(id) && row.message() == null)
                    .forEach(row -> roster.outbox().holdAfterLoad(row.receipt().name()));
            receiver.accept(Map.of(id, roster));
        });
    }

    @Override
    public Optional<WorkerSnapshot> find(RosterId roster, String name) {
        return read(rows -> Optional.ofNullable(rows.worker(name)));
    }

    @Override
    public void open() {
        var _ = read(rows -> rows);
    }

    @Override
    public Database database() {
        return UNCONNECTED;
    }

    @Override
    public List<Cleanup> cleanups() {
        return List.of();
    }

    @Override
    public void reportWaitsTo(WaitListener listener) {
        waits = listener;
    }

    /** Runs one statement, for which the loop waits. */
    protected <T> T await(Supplier<T> statement) {
        waits.beginWait();
        try {
            return statement.get();
        } finally {
            waits.endWait();
        }
    }

    private <T> T read(Function<SimulatedRows, T> query) {
        return await(() -> connection.read(query));
    }

    @Override
    public boolean createsFile(Set<RosterId> own) {
        return false;
    }

    @Override
    public int batchSize() {
        return 4;
    }

    @Override
    public long heapBytes(RosterId id) {
        return read(rows -> {
            WorkerRoster roster = WorkerRoster.stored(Mark.NONE, 1);
            rows.workersOf(id).forEach(roster::restore);
            rows.mail.messagesOf(id).forEach(roster.mail()::restore);
            return roster.bytes().total();
        });
    }
}
