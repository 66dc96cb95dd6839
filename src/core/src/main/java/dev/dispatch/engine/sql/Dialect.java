package dev.dispatch.engine.sql;

import dev.dispatch.engine.settings.Terms;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.PreparedStatementCallback;

/** How a database differs from the others. No dialect uses a class of its driver, which is optional. */
@SuppressWarnings("ClassInitializationDeadlock") // only these constants load the subclasses
public abstract class Dialect {
    public static final Dialect SQLITE = new SqliteDialect();
    public static final Dialect POSTGRESQL = new PostgresqlDialect();
    static final Dialect MYSQL = new MysqlDialect("mysql");
    static final Dialect MARIADB = new MysqlDialect.Mariadb();
    public static final Dialect H2 = new H2Dialect();

    // Each with the place of the store, and then the message of the database
    static final String DAMAGED = "%s is damaged (%s); restore a backup, or move it away to begin with an empty store";
    static final String NOT_WRITABLE =
            "%s cannot be written (%s); its folder must exist, and this user needs the right to write the file and its folder";
    public static final String DENIED =
            "%s refuses: %s; the user must be allowed to create tables there, or to read and write those that exist";
    static final String LOCKED = "%s is locked by another program";
    static final String DISK_FULL = "The disk of %s is full; free some space";

    /** A server ends a save that is silent for this long, so that a frozen instance does not block a takeover. */
    static final Duration SAVE_SILENCE = Duration.ofSeconds(3);

    /** How long a save waits for a lock. It outlasts the locks of a frozen instance. */
    static final Duration SAVE_LOCK_WAIT = SAVE_SILENCE.plusSeconds(1);

    static final String SELECT_EPOCH = "SELECT epoch FROM dispatch_cluster WHERE name = ?";

    /** The folder of the scripts. */
    public final String name;

    Dialect(String name) {
        this.name = name;
    }

    /**
     * Begins a transaction that writes, on a connection with auto-commit.
     *
     * @param silence after which a server ends the transaction, or the locks of a dead connection would stay for hours; zero for never
     */
    abstract void beginWrite(JdbcTemplate jdbc, Duration silence);

    /** Begins a {@link Commit}. SQLite and H2 cannot limit its silence, and take the timeout for locks from the connection. */
    void beginSave(Pipeline pipeline) {
        beginWrite(pipeline.jdbc(), SAVE_SILENCE);
    }

    /** Restores the session after {@link #beginWrite} or {@link #beginSave}, and the end of its transaction. */
    void endWrite(JdbcTemplate jdbc) {}

    /** The names of all tables in a schema. */
    abstract List<String> tables(JdbcTemplate jdbc, @Nullable String schema);

    /** The schemas in which the connection looks for tables, in that order. */
    abstract List<String> searchPath(JdbcTemplate jdbc);

    /** The schemas that have all of these tables. Empty in a database whose connections name one schema, as there is nothing to choose. */
    List<String> schemasWith(JdbcTemplate jdbc, List<String> tables) {
        return List.of();
    }

    String quote(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    /** An expression for the time of the database, in epoch milliseconds. */
    public abstract String now();

    /** Reads the epoch of a cluster, and keeps others from changing it until the transaction ends. */
    public abstract void lockEpoch(Pipeline pipeline, String cluster, LongConsumer epoch);

    /** After a save has failed, ends the saves of frozen instances that {@link #SAVE_SILENCE} has not ended. */
    public void endStalledSaves(Database store, SQLException failure) {}

    /** Returns a check that fails if later statements of this transaction violate a deferred constraint, as a failed save may have done. */
    Runnable deferredCheck(JdbcTemplate jdbc, SQLException failure) {
        return () -> {};
    }

    /** Undoes all since the statement {@code savepoint}. The transaction and the savepoint stay. */
    void rollBackTo(JdbcTemplate jdbc, String savepoint) {
        jdbc.execute("ROLLBACK TO " + savepoint);
    }

    /** A pool may be set to read uncommitted rows. PostgreSQL and SQLite never show them. */
    public final JdbcTemplate committedOnly(JdbcTemplate jdbc) {
        if (this != POSTGRESQL && this != SQLITE) {
            jdbc.execute((ConnectionCallback<Connection>) connection -> {
                if (connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED) {
                    connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
                }
                return connection;
            });
        }
        return jdbc;
    }

    /** Ends a query of at most so many rows. */
    public String limit(int rows) {
        return " LIMIT " + rows;
    }

    /** The same, after the first {@code skipped} rows. */
    public String limit(int rows, int skipped) {
        return limit(rows) + " OFFSET " + skipped;
    }

    /** A condition for the rows after {@code :kind, :roster, :name}, with a plan that walks the primary key. */
    public String afterKey() {
        return "(kind, roster, name) > (:kind, :roster, :name)";
    }

    /** Whether {@link #afterKey} ends with the last row of its kind. If not, the database must sort kinds as {@link RosterId} does. */
    public boolean pagesByKind() {
        return false;
    }

    /** Orders the ended workers of one kind by their index. With {@code kind} in this list, MariaDB would sort all of them. */
    public String latestEndFirst() {
        return " ORDER BY ended_at DESC, name DESC";
    }

    /** Deletes at most so many rows that meet a condition. */
    public abstract String delete(Upsert table, String condition, int rows);

    /** Saves rows with distinct keys. */
    public abstract void save(Pipeline pipeline, Upsert table, List<@Nullable Object[]> rows);

    /**
     * The type of a column with the time of the insertion, for the history of scripts. Empty if DDL is not transactional: such a database
     * gets no history, and its scripts must be idempotent.
     */
    Optional<String> historyTimestamp() {
        return Optional.empty();
    }

    /** Makes other instances wait with their upgrades until this transaction ends. */
    void lockSchema(JdbcTemplate jdbc) {}

    /** Prepares a database for new tables. Must not run in a transaction. */
    void prepare(JdbcTemplate jdbc) {}

    /** Why the database would not keep names exactly, and the remedy. The text follows the place of the store. */
    Optional<String> inexactness(JdbcTemplate jdbc) {
        return Optional.empty();
    }

    /** Checks a table, or the whole database if that is null, and returns the first defect. */
    Optional<String> defect(JdbcTemplate jdbc, @Nullable String table) {
        return Optional.empty();
    }

    /** Whether a save may have failed only because of one of its rows. */
    public abstract boolean rejectsRow(SQLException failure);

    /** Explains a failure that somebody must mend; null for others. */
    public abstract @Nullable String remedy(SQLException failure);

    /** Says in one line what failed, and how to mend it. */
    final StoreException explain(String place, SQLException failure) {
        String remedy = remedy(failure);
        String text = remedy == null ? "%s failed: %s" : remedy;
        boolean permanent = remedy != null && !remedy.equals(LOCKED);
        return new StoreException(Terms.of(text).formatted(place, message(failure)), permanent, failure);
    }

    @Override
    public String toString() {
        return name;
    }

    /** Runs a statement for each row. */
    static void batch(JdbcTemplate jdbc, String sql, List<@Nullable Object[]> rows) {
        jdbc.execute(sql, (PreparedStatementCallback<int[]>) statement -> {
            for (@Nullable Object[] row : rows) {
                bind(statement, row);
                statement.addBatch();
            }
            return statement.executeBatch();
        });
    }

    /** Spring would ask the driver for the type of each null, which takes most of the time of a save. */
    private static void bind(PreparedStatement statement, @Nullable Object[] values) throws SQLException {
        for (int index = 0; index < values.length; index++) {
            statement.setObject(index + 1, values[index]);
        }
    }

    /** The type of each column, by its values. The database converts numbers and nulls to the type that the table has. */
    static List<String> types(Upsert table, List<@Nullable Object[]> rows, String text, String number) {
        String[] types = new String[table.names().size()];
        Arrays.fill(types, number);
        for (@Nullable Object[] row : rows) {
            for (int column = 0; column < types.length; column++) {
                if (row[column] instanceof String) {
                    types[column] = text;
                }
            }
        }
        return List.of(types);
    }

    /** The message of the database in one line. */
    public static String message(SQLException failure) {
        return line(String.valueOf(failure.getMessage()));
    }

    static String line(String text) {
        return text.strip().replaceAll("\\s*\\R\\s*", "; ");
    }
}
