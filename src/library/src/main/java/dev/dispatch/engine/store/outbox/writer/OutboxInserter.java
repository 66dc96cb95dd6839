package dev.dispatch.engine.store.outbox.writer;

import dev.dispatch.engine.model.value.OutboxRow;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.engine.sql.dialect.Dialects;
import dev.dispatch.engine.sql.pool.EmbeddedDatabaseCheck;
import dev.dispatch.engine.sql.session.StoreJdbcTemplate;
import dev.dispatch.engine.sql.session.WaitListener;
import dev.dispatch.engine.store.outbox.table.OutboxColumns;
import dev.dispatch.engine.store.outbox.table.OutboxTable;
import dev.dispatch.worker.WorkersUnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Objects;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.SqlParameterValue;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Inserts rows into {@code dispatch_outbox}, in the transactions of the application. {@link OutboxTable} reads them.
 * Thread-safe.
 */
public final class OutboxInserter {

    private static final String INSERT =
            "INSERT INTO dispatch_outbox (" + OutboxColumns.NAMES + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)";

    private final Database store;
    private final BoundConnection boundConnection;
    private final JdbcTemplate jdbc;

    private volatile Predicate<JdbcTemplate> routeCheck = caller -> true;

    public OutboxInserter(Database store, DataSource application) {
        this.store = store;
        // A transaction manager binds its connection to the target of this proxy
        DataSource target = application instanceof TransactionAwareDataSourceProxy proxy
                ? Objects.requireNonNull(proxy.getTargetDataSource())
                : application;
        this.jdbc = new JdbcTemplate(target);
        this.boundConnection = new BoundConnection(target);
    }

    /** Sets what decides {@link #reachesStore}, for a data source that leads to several databases. */
    public void setRouteCheck(Predicate<JdbcTemplate> check) {
        routeCheck = check;
    }

    /** Whether the data source gives this thread a connection to the database of the store. */
    boolean reachesStore() {
        return routeCheck.test(jdbc);
    }

    /** Whether a connection that has committed may still keep all others from writing. */
    boolean hasSingleWriter() {
        return store.dialect().equals(Dialects.SQLITE);
    }

    BoundConnection boundConnection() {
        return boundConnection;
    }

    /** Writes a row in the transaction of this thread. */
    public void add(OutboxRow row) {
        add(jdbc, row);
    }

    /** Writes and commits a row on the connection of this thread, whose transaction has ended. */
    void addAndCommit(OutboxRow row) {
        jdbc.execute((Connection connection) -> {
            add(new JdbcTemplate(new SingleConnectionDataSource(connection, true)), row);
            return commit(connection);
        });
    }

    /** Commits the rows that this thread has written after the end of its transaction. */
    void commit() {
        jdbc.execute((Connection connection) -> commit(connection));
    }

    private static Connection commit(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.commit();
        }
        return connection;
    }

    /**
     * Writes and commits a row if a plain call would overtake earlier rows of the same worker, or if a message would
     * wait for the lock of its own thread. Returns whether it did. A thread without a transaction calls this.
     */
    public boolean addBehindOthers(OutboxRow row) {
        // Other changes are visible at once, and the caller may rely on that
        if (!reachesStore() || !(hasOthers(row) || (row.message() != null && locksStore()))) {
            return false;
        }
        if (locksStore() || (store.borrowsConnections() && boundConnection.isLeftFromCompletedTransaction())) {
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

    /**
     * Whether this thread, as a listener after a transaction, still holds the write lock of SQLite. The listener cannot
     * give up that lock: the store would then write, and a listener that still reads a result could never write again.
     */
    private boolean locksStore() {
        // Beside a resource of another transaction manager, the connection may belong to an open outer transaction
        return boundConnection.isLeftFromCompletedTransaction()
                && TransactionSynchronizationManager.getResourceMap().size() == 1
                && jdbc.execute((Connection own) -> EmbeddedDatabaseCheck.keepsWriteLock(store.dialect(), own));
    }

    private boolean hasOthers(OutboxRow row) {
        // A count would read the whole backlog of the worker. The order keeps the planner from scanning the table for a
        // first match
        String select = qualify("SELECT kind FROM dispatch_outbox WHERE name = ? AND kind <= ?")
                + store.dialect().orderByIndexDescending("name", "kind DESC, id DESC")
                + store.dialect().limit(1);
        return jdbc.execute((Connection connection) -> {
            JdbcTemplate primary = new StoreJdbcTemplate(connection, sql -> sql, WaitListener.NONE);
            return primary.queryForList(
                            select, String.class, row.name(), row.roster().kind())
                    .contains(row.roster().kind());
        });
    }

    private String qualify(String sql) {
        try {
            return store.qualify(sql);
        } catch (StoreException e) {
            throw new WorkersUnavailableException(String.valueOf(e.getMessage()), e);
        }
    }

    private int add(JdbcTemplate jdbc, OutboxRow row) {
        @Nullable Object[] values = OutboxColumns.write(row);
        for (int index = 0; index < values.length; index++) {
            if (values[index] == null) {
                values[index] = new SqlParameterValue(Types.VARCHAR, null); // or Spring asks the driver for the type
            }
        }
        return jdbc.update(qualify(INSERT), values);
    }
}
