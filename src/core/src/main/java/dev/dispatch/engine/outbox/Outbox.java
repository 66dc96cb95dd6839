package dev.dispatch.engine.outbox;

import dev.dispatch.engine.roster.Receipt;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.sql.Connections;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Dialect;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.engine.sql.StoreTemplate;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.SqlParameterValue;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The table {@code dispatch_outbox}, which the application writes in its transactions. Thread-safe. */
public final class Outbox {

    private static final String INSERT = """
            INSERT INTO dispatch_outbox (kind, roster, name, operation, created_at, state, next_turn_at, schedule, trace) \
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)""";

    /**
     * Statistics of the outbox are always outdated, so each part leaves the planner one good index. With {@code max(id)} or {@code kind =}, it
     * may walk all ids for each row. {@code CASE} hides conditions for which it would sort the table, or search all ended workers.
     */
    private static final String SELECT = """
            SELECT o.id, o.kind, o.roster, o.name, o.operation, o.created_at, o.state, o.next_turn_at, o.schedule, o.trace, \
            (SELECT CASE WHEN w.ended_at IS NOT NULL THEN w.enlisted_at END FROM dispatch_workers w \
            WHERE w.kind = o.kind AND w.roster = o.roster AND w.name = o.name) AS last_gone, \
            (SELECT l.id FROM dispatch_outbox l WHERE l.name = o.name AND l.kind <= o.kind \
            ORDER BY l.name DESC, l.kind DESC, l.id DESC%1$s) AS last_id \
            FROM dispatch_outbox o WHERE CASE WHEN o.kind IN (:kinds) AND o.roster IN (:keys) THEN 1 ELSE 0 END <> 0""";

    private static final String AFTER = """
             AND o.id > :after AND (SELECT f.id FROM dispatch_outbox f WHERE f.name = o.name AND f.kind >= o.kind \
            ORDER BY f.name, f.kind, f.id%1$s) > :after""";

    /**
     * An {@link OutboxRow} as it was read.
     *
     * @param operation may be one that only a newer version knows
     * @param enlistAt the time of the row, unless the store has a namesake that enlisted later; the later worker of a name always has the later time
     * @param isFollowed whether its name has a later row, also beyond this page
     */
    public record Committed(
            RosterId roster, Receipt receipt, String operation, Result worker, long enlistAt, boolean isFollowed) {}

    private final Database store;
    private final DataSource application;
    private final JdbcTemplate jdbc;

    public Outbox(Database store, DataSource application) {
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
                && (!holder.isSynchronizedWithTransaction() || BoundTransactions.hasBegun(holder));
    }

    /** Whether JPA has already ended that transaction, so that nobody would commit another row. */
    public boolean isTransactionEnded() {
        return TransactionSynchronizationManager.getResource(application) instanceof ConnectionHolder holder
                && BoundTransactions.isEndedByJpa(holder);
    }

    /** Writes a row in the transaction of this thread. */
    public void add(OutboxRow row) {
        add(jdbc, row);
    }

    /** Writes and commits a row on the connection of this thread, whose transaction has ended. */
    public void addAndCommit(OutboxRow row) {
        jdbc.execute((ConnectionCallback<Connection>) connection -> {
            add(new JdbcTemplate(new SingleConnectionDataSource(connection, true)), row);
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
            return connection;
        });
    }

    /** Writes and commits a row if others of its worker are there, and returns whether it did. For a thread without a transaction. */
    public boolean addBehindOthers(OutboxRow row) {
        if (!hasOthers(row)) {
            return false;
        }
        if (isAfterOwnTransaction()) {
            addAndCommit(row); // a second connection could wait for this one
            return true;
        }
        try {
            synchronized (this) {
                return store.write(own -> add(own, row)) > 0;
            }
        } catch (StoreException e) {
            throw new WorkersUnavailableException(e.getMessage() + "; the change may or may not have been made", e);
        }
    }

    private boolean hasOthers(OutboxRow row) {
        String select = qualify("SELECT count(*) FROM dispatch_outbox WHERE kind = ? AND name = ?");
        return jdbc.execute((Connection connection) -> {
            JdbcTemplate primary = new StoreTemplate(connection, sql -> sql);
            Long others = primary.queryForObject(
                    select, Long.class, row.roster().kind(), row.worker().name());
            return !Objects.equals(others, 0L);
        });
    }

    /**
     * Whether the store borrows connections, and this thread still has that of a completed transaction. If it also has one to another
     * database, its own may be in an outer transaction.
     */
    private boolean isAfterOwnTransaction() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.hasResource(application)
                && TransactionSynchronizationManager.getResourceMap().values().stream()
                                .filter(ConnectionHolder.class::isInstance)
                                .count()
                        == 1
                && !(store.dataSource instanceof Connections);
    }

    private String qualify(String sql) {
        try {
            return store.qualify(sql);
        } catch (StoreException e) {
            throw new WorkersUnavailableException(String.valueOf(e.getMessage()), e);
        }
    }

    private int add(JdbcTemplate jdbc, OutboxRow row) {
        Result worker = row.worker();
        byte[] state = Objects.requireNonNull(worker.state());
        return jdbc.update(
                qualify(INSERT),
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

    /**
     * The first rows of these rosters, without the workers that have a row up to the id {@code after}. One statement reads them, so no row of a
     * name overtakes another.
     */
    public static List<Committed> first(Database store, Set<RosterId> rosters, long after, int limit) {
        return store.query(jdbc -> select(store.dialect(), jdbc, rosters, after, limit));
    }

    /**
     * The same after a full page, for three more round trips. If a vacuum has found only empty pages, PostgreSQL expects one row in a table of
     * any size, and would sort the whole backlog for each page.
     */
    public static List<Committed> firstOfMany(Database store, Set<RosterId> rosters, long after, int limit) {
        if (store.dialect() != Dialect.POSTGRESQL) {
            return first(store, rosters, after, limit);
        }
        return store.read(jdbc -> {
            jdbc.execute("SET LOCAL enable_sort = off; SET LOCAL idle_in_transaction_session_timeout = '30s'");
            return select(store.dialect(), jdbc, rosters, after, limit);
        });
    }

    private static List<Committed> select(
            Dialect dialect, JdbcTemplate jdbc, Set<RosterId> rosters, long after, int limit) {
        String select = SELECT + (after == OutboxCursor.START ? "" : AFTER) + " ORDER BY o.id%2$s";
        return JdbcClient.create(dialect.committedOnly(jdbc))
                .sql(select.formatted(dialect.limit(1), dialect.limit(limit)))
                .param("kinds", rosters.stream().map(RosterId::kind).collect(Collectors.toSet()))
                .param("keys", rosters.stream().map(RosterId::key).collect(Collectors.toSet()))
                .param("after", after)
                .query((row, index) -> read(row))
                .list();
    }

    /** All rows, by roster. */
    public static Map<RosterId, List<Receipt>> pending(JdbcTemplate jdbc) {
        Map<RosterId, List<Receipt>> rows = new HashMap<>();
        jdbc.query("SELECT kind, roster, name, id, created_at FROM dispatch_outbox", row -> {
            rows.computeIfAbsent(new RosterId(row.getString(1), row.getInt(2)), id -> new ArrayList<>())
                    .add(new Receipt(row.getString(3), row.getLong(4), row.getLong(5)));
        });
        return rows;
    }

    private static Committed read(ResultSet row) throws SQLException {
        long createdAt = row.getLong("created_at");
        Result worker = Result.ofNew(
                row.getString("name"),
                Objects.requireNonNullElse(row.getString("state"), "").getBytes(StandardCharsets.UTF_8),
                WorkerEntry.Deadline.planned(row.getLong("next_turn_at"), row.getLong("schedule")),
                row.getString("trace"));
        return new Committed(
                new RosterId(row.getString("kind"), row.getInt("roster")),
                new Receipt(worker.name(), row.getLong("id"), createdAt),
                row.getString("operation"),
                worker,
                Math.max(createdAt, row.getLong("last_gone") + 1),
                row.getLong("last_id") != row.getLong("id"));
    }

    /** One by one: for a list of ids, MySQL may scan the table, and wait for the rows of open transactions. */
    public static void delete(JdbcTemplate jdbc, Stream<Receipt> rows) {
        List<Object[]> keys = rows.sorted(Comparator.comparingLong(Receipt::id))
                .map(row -> new Object[] {row.id(), row.createdAt(), row.name()})
                .toList();
        if (!keys.isEmpty()) {
            // With outdated statistics, PostgreSQL may look for the id in the index of names
            jdbc.batchUpdate("DELETE FROM dispatch_outbox WHERE id = ? AND created_at = ? AND name = ?", keys);
        }
    }
}
