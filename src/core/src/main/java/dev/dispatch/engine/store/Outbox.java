package dev.dispatch.engine.store;

import dev.dispatch.engine.roster.Receipt;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.worker.WorkersUnavailableException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.SqlParameterValue;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** The table {@code dispatch_outbox}, which the application writes in its transactions. Thread-safe. */
public final class Outbox {

    private static final String INSERT = """
            INSERT INTO dispatch_outbox (kind, roster, name, operation, created_at, state, next_turn_at, schedule, trace) \
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)""";

    private static final String SELECT = """
            SELECT o.id, o.kind, o.roster, o.name, o.operation, o.created_at, o.state, o.next_turn_at, o.schedule, o.trace, \
            (SELECT w.enlisted_at FROM dispatch_workers w \
            WHERE w.kind = o.kind AND w.roster = o.roster AND w.name = o.name AND w.ended_at IS NOT NULL) AS last_gone \
            FROM dispatch_outbox o WHERE o.kind IN (:kinds) AND o.roster IN (:keys) AND o.name NOT IN (:skipped) \
            ORDER BY o.id""";

    /**
     * A row as it was read.
     *
     * @param enlistAt the time of the row, unless the store has a namesake that enlisted later; a save would ignore the new worker then
     */
    record Committed(OutboxRow row, long enlistAt) {}

    private final Database store;
    private final DataSource application;
    private final JdbcTemplate jdbc;

    Outbox(Database store, DataSource application) {
        this.store = store;
        // A transaction manager binds its connection to the target of this proxy
        this.application = application instanceof TransactionAwareDataSourceProxy proxy
                ? Objects.requireNonNull(proxy.getTargetDataSource())
                : application;
        this.jdbc = new JdbcTemplate(this.application);
    }

    /** Whether the transaction of this thread runs on the database of the outbox. */
    public boolean isInTransaction() {
        // In a transaction on another database, Spring also binds a connection to this one, which nobody commits
        return TransactionSynchronizationManager.getResource(application) instanceof ConnectionHolder holder
                && (!holder.isSynchronizedWithTransaction() || hasBegun(holder));
    }

    private static boolean hasBegun(ConnectionHolder holder) {
        Method isActive =
                Objects.requireNonNull(ReflectionUtils.findMethod(ConnectionHolder.class, "isTransactionActive"));
        ReflectionUtils.makeAccessible(isActive); // protected
        return Boolean.TRUE.equals(ReflectionUtils.invokeMethod(isActive, holder));
    }

    /** Writes a row in the transaction of this thread. */
    public void add(OutboxRow row) {
        add(jdbc, row);
    }

    /** Writes and commits a row if others of its worker are there, and returns whether it did. For a thread without a transaction. */
    public boolean addBehindOthers(OutboxRow row) {
        String select = "SELECT count(*) FROM dispatch_outbox WHERE kind = ? AND name = ?";
        if (Objects.equals(
                jdbc.queryForObject(
                        select, Long.class, row.roster().kind(), row.worker().name()),
                0L)) {
            return false;
        }
        // Not on a connection that is bound to this thread: its transaction may be over, or belong to another manager
        try {
            synchronized (this) {
                return store.write(own -> add(own, row)) > 0;
            }
        } catch (StoreException e) {
            throw new WorkersUnavailableException(e.getMessage() + "; the change may or may not have been made", e);
        }
    }

    private static int add(JdbcTemplate jdbc, OutboxRow row) {
        WorkerRoster.Result worker = row.worker();
        byte[] state = Objects.requireNonNull(worker.state());
        return jdbc.update(
                INSERT,
                row.roster().kind(),
                row.roster().key(),
                worker.name(),
                row.operation().name(),
                row.createdAt(),
                new SqlParameterValue(
                        Types.VARCHAR, state.length == 0 ? null : new String(state, StandardCharsets.UTF_8)),
                worker.next().at(),
                worker.next().schedule(),
                new SqlParameterValue(Types.VARCHAR, worker.trace()));
    }

    /** The first rows of these rosters, without those of some names. One statement reads them, so no row of a name overtakes another. */
    static List<Committed> first(Database store, Set<RosterId> rosters, Set<String> skipped, int limit) {
        return store.query(jdbc -> JdbcClient.create(jdbc)
                .sql(SELECT + store.dialect().limit(limit))
                .param("kinds", rosters.stream().map(RosterId::kind).collect(Collectors.toSet()))
                .param("keys", rosters.stream().map(RosterId::key).collect(Collectors.toSet()))
                .param("skipped", skipped.isEmpty() ? Set.of(" ") : skipped)
                .query((row, index) -> read(row))
                .list());
    }

    /** The names that have rows, by roster. */
    static Map<RosterId, Set<String>> names(JdbcTemplate jdbc) {
        Map<RosterId, Set<String>> names = new HashMap<>();
        jdbc.query("SELECT kind, roster, name FROM dispatch_outbox", row -> {
            names.computeIfAbsent(new RosterId(row.getString(1), row.getInt(2)), id -> new HashSet<>())
                    .add(row.getString(3));
        });
        return names;
    }

    private static Committed read(ResultSet row) throws SQLException {
        long createdAt = row.getLong("created_at");
        WorkerRoster.Result worker = WorkerRoster.Result.ofNew(
                row.getString("name"),
                Objects.requireNonNullElse(row.getString("state"), "").getBytes(StandardCharsets.UTF_8),
                WorkerEntry.Deadline.planned(row.getLong("next_turn_at"), row.getLong("schedule")),
                row.getString("trace"));
        return new Committed(
                new OutboxRow(
                        row.getLong("id"),
                        new RosterId(row.getString("kind"), row.getInt("roster")),
                        OutboxRow.Operation.valueOf(row.getString("operation")),
                        createdAt,
                        worker),
                Math.max(createdAt, row.getLong("last_gone") + 1));
    }

    /** One by one: for a list of ids, MySQL may scan the table, and wait for the rows of open transactions. */
    static void delete(JdbcTemplate jdbc, Stream<Receipt> rows) {
        List<Object[]> keys = rows.sorted(Comparator.comparingLong(Receipt::id))
                .map(row -> new Object[] {row.id(), row.createdAt()})
                .toList();
        if (!keys.isEmpty()) {
            jdbc.batchUpdate("DELETE FROM dispatch_outbox WHERE id = ? AND created_at = ?", keys);
        }
    }
}
