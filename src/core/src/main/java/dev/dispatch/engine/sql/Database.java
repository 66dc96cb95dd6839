package dev.dispatch.engine.sql;

import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.save.StoreTable.Row;
import dev.dispatch.engine.settings.Terms;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/** A database with a table of workers. A failure becomes a {@link StoreException}. */
public abstract class Database {
    /** If the database rejects more rows than this before it accepts any, it has failed as a whole. */
    public static final int MAX_REJECTED = 1_000;

    private static final Logger log = LoggerFactory.getLogger(Database.class);

    /** The file or URL, for messages. */
    public final String place;

    public final DataSource dataSource;
    private final Supplier<Dialect> dialect;
    private TableNames names;

    /** How long the store and a server wait for each other; zero leaves that to the connections. */
    private final Duration networkTimeout;

    /** Whether that time also replaces a longer one that a connection has. */
    public boolean isImpatient;

    /** Does not connect. */
    protected Database(DataSource dataSource, Dialect dialect, String place, TableNames names) {
        this(dataSource, () -> dialect, place, names, Duration.ZERO);
    }

    public Database(
            DataSource dataSource, Supplier<Dialect> dialect, String place, TableNames names, Duration networkTimeout) {
        this.dataSource = dataSource;
        this.dialect = dialect;
        this.place = place;
        this.names = names;
        this.networkTimeout = networkTimeout;
    }

    /** May connect, if no connection has been made yet. */
    public final Dialect dialect() {
        return dialect.get();
    }

    /** Uses the schema that another object has found, or will find. Must be called before the first statement. */
    public final void shareTablesOf(Database other) {
        names = other.names;
    }

    /** Adds the schema to the names of the tables, for a connection of the application. Connects if the store has never answered. */
    public final String qualify(String sql) {
        if (!names.isLocated()) {
            var unused = query(this::tables);
        }
        return names.qualify(dialect(), sql);
    }

    /** Whether {@code next} is as late as the row {@code old}, or later. The condition of an {@link Upsert} must say the same. */
    public abstract boolean replaces(WorkerSnapshot old, WorkerSnapshot next);

    public <T> T read(Function<JdbcTemplate, T> statements) {
        return run(jdbc -> jdbc.execute("BEGIN"), statements, result -> true, jdbc -> {});
    }

    public <T> T write(Function<JdbcTemplate, T> statements) {
        return run(jdbc -> dialect().beginWrite(jdbc, networkTimeout), statements, result -> true, dialect()::endWrite);
    }

    /** Writes within the time limits of a save. Rolls back unless the result {@code commits}. The statements must flush the pipeline. */
    public final <T> T attempt(Function<Pipeline, T> statements, Predicate<T> commits) {
        Function<JdbcTemplate, T> transaction = jdbc -> {
            Pipeline pipeline = new Pipeline(dialect(), jdbc);
            dialect().beginSave(pipeline);
            return statements.apply(pipeline);
        };
        return run(jdbc -> {}, transaction, commits, dialect()::endWrite);
    }

    /**
     * Not by {@code setAutoCommit}: then SQLite's driver begins the next transaction with each commit, and other instances could not write
     * until the connection is back in the pool.
     */
    private <T> T run(
            Consumer<JdbcTemplate> begin,
            Function<JdbcTemplate, T> statements,
            Predicate<T> commits,
            Consumer<JdbcTemplate> end) {
        return query(jdbc -> {
            T result;
            try {
                begin.accept(jdbc);
                result = statements.apply(jdbc);
                jdbc.execute(commits.test(result) ? "COMMIT" : "ROLLBACK");
            } catch (Throwable failure) {
                try {
                    jdbc.execute("ROLLBACK");
                    end.accept(jdbc);
                } catch (RuntimeException e) {
                    failure.addSuppressed(e);
                }
                throw failure;
            }
            end.accept(jdbc);
            return result;
        });
    }

    /** Runs statements on one connection, without the two round trips of a transaction. */
    public <T> T query(Function<JdbcTemplate, T> statements) {
        try (Connection connection = dataSource.getConnection();
                Loan loan = new Loan(connection, connection.getAutoCommit(), replacedTimeout(connection))) {
            loan.begin(networkTimeout);
            JdbcTemplate jdbc = new StoreTemplate(connection, sql -> names.qualify(dialect(), sql));
            if (!names.isLocated()) {
                names.locate(this, jdbc);
            }
            return statements.apply(jdbc);
        } catch (StoreException e) {
            throw e;
        } catch (SQLException | RuntimeException e) {
            throw explain(e);
        }
    }

    /** The timeout of a connection in milliseconds, if {@link #networkTimeout} replaces it; else -1. */
    private int replacedTimeout(Connection connection) throws SQLException {
        int millis = networkTimeout.isZero() ? -1 : connection.getNetworkTimeout();
        return millis == 0 || (isImpatient && millis > networkTimeout.toMillis()) ? millis : -1;
    }

    /** A connection of an application's pool may have no auto-commit and no timeout, and goes back as it came. */
    private record Loan(Connection connection, boolean hadAutoCommit, int hadTimeout) implements AutoCloseable {
        void begin(Duration timeout) throws SQLException {
            if (hadTimeout >= 0) {
                connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
            }
            if (!hadAutoCommit) {
                connection.setAutoCommit(true);
            }
        }

        @Override
        public void close() throws SQLException {
            if (!hadAutoCommit) {
                connection.setAutoCommit(false);
            }
            if (hadTimeout >= 0) {
                connection.setNetworkTimeout(Runnable::run, hadTimeout);
            }
        }
    }

    /** A {@link StoreException} if the failure comes from the database, to which new connections are made then. */
    private RuntimeException explain(Exception failure) {
        SQLException cause = sqlCause(failure);
        if (cause != null) {
            if (!dialect().rejectsRow(cause) && dataSource instanceof Connections own) {
                // A connection can look alive and be useless, such as one to a server that has become a standby
                own.evict();
            }
            return dialect().explain(place, cause);
        }
        return failure instanceof RuntimeException other ? other : new IllegalStateException(failure);
    }

    /** The innermost failure of the driver. */
    static @Nullable SQLException sqlCause(Exception failure) {
        SQLException cause = null;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof SQLException sql) {
                cause = sql;
            }
        }
        return cause;
    }

    /**
     * Replaces the connections before a failed task is retried. A session whose user was dropped fails with the same errors as a rejected
     * row, for which {@link #explain} keeps the connections.
     */
    public final void reconnectAfter(StoreException failure) {
        if (failure.getCause() instanceof SQLException && dataSource instanceof Connections own) {
            own.evict();
        }
    }

    /**
     * Saves the latest state of each name, {@code size} rows in a transaction. Late and repeated calls are harmless.
     *
     * @return the rows that the database rejects, such as because of a constraint or a trigger, with the reasons; all others are saved
     * @throws StoreException if the store fails as a whole, or rejects more than 1,000 rows and accepts none
     */
    protected final Map<Row, String> save(
            Map<RosterId, List<WorkerSnapshot>> workers,
            int size,
            Upsert table,
            Function<Row, @Nullable Object[]> values) {

        List<Row> rows = new ArrayList<>();
        // In the order of the primary key, which is the fastest, and keeps two instances from a deadlock
        new TreeMap<>(workers).forEach((roster, states) -> {
            Map<String, WorkerSnapshot> latest = new TreeMap<>();
            states.forEach(
                    worker -> latest.merge(worker.name(), worker, (old, next) -> replaces(old, next) ? next : old));
            latest.values().forEach(worker -> rows.add(new Row(roster, worker)));
        });
        Consumer<List<Row>> upsert = some -> {
            List<@Nullable Object[]> columns = some.stream().map(values).toList();
            write(jdbc -> {
                Pipeline pipeline = new Pipeline(dialect(), jdbc);
                dialect().save(pipeline, table, columns);
                pipeline.flush();

                return columns;
            });
        };
        Map<Row, String> rejected = new HashMap<>();
        boolean isAnySaved = false;
        for (int from = 0; from < rows.size(); from += size) {
            isAnySaved = bisect(rows.subList(from, Math.min(from + size, rows.size())), upsert, isAnySaved, rejected);
        }
        return rejected;
    }

    /** Saves rows, and finds those that the database rejects. Returns whether any row is saved, now or {@code before}. */
    private boolean bisect(List<Row> rows, Consumer<List<Row>> upsert, boolean before, Map<Row, String> rejected) {
        try {
            upsert.accept(rows);
            return true;
        } catch (StoreException e) {
            String reason = rejection(e);
            if (!before && rejected.size() >= MAX_REJECTED) {
                throw e;
            }
            if (rows.size() > 1) {
                // Not the first and the second half, so that the first rows that are tried alone come from everywhere
                boolean isAnySaved = bisect(everySecond(rows, 0), upsert, before, rejected);
                return bisect(everySecond(rows, 1), upsert, isAnySaved, rejected);
            }
            if (rejected.isEmpty()) {
                upsert.accept(List.of()); // fails if the reason is no row, such as a missing table
            }
            rejected.put(rows.get(0), reason);
            return before;
        }
    }

    private static List<Row> everySecond(List<Row> rows, int first) {
        return IntStream.range(0, rows.size())
                .filter(index -> index % 2 == first)
                .mapToObj(rows::get)
                .toList();
    }

    /** Why the database rejects a row. Throws the failure again if the whole store has failed. */
    private String rejection(StoreException failure) {
        if (failure.getCause() instanceof SQLException cause && dialect().rejectsRow(cause)) {
            return Dialect.message(cause);
        }
        throw failure;
    }

    /** Changes the rows of a roster that live and have enlisted before a time, but are not among the {@code living}. */
    protected final void endMissing(
            String table, String roster, List<?> key, String change, Map<String, Long> living, long before) {
        String where = " WHERE %s AND ended_at IS NULL AND enlisted_at < %s".formatted(roster, before);
        List<Object[]> ends = new ArrayList<>();
        Map<String, Long> stored = new TreeMap<>(); // in the order of a save
        query(jdbc -> jdbc.query(
                "SELECT name, enlisted_at FROM " + table + where,
                (row, index) -> stored.put(row.getString(1), row.getLong(2)) == null,
                key.toArray()));
        stored.entrySet().removeAll(living.entrySet());
        stored.forEach((name, at) ->
                ends.add(Stream.concat(key.stream(), Stream.of(name, at)).toArray()));
        write(jdbc -> jdbc.batchUpdate(
                "UPDATE " + table + " SET " + change + where + " AND name = ? AND enlisted_at = ?", ends));
    }

    /** Deletes old rows, and returns how many. If the database rejects that, such as because of a foreign key, saves still go on. */
    public final int cleanUp(Function<JdbcTemplate, Integer> deletion) {
        try {
            return write(deletion);
        } catch (StoreException e) {
            log.warn("{} keeps rows that ended long ago ({}); retrying later", place, rejection(e));
            return 0;
        }
    }

    /** See {@link Connections#maintain}. Does nothing if the connections are borrowed from the application. */
    public void maintainConnections(BooleanSupplier mayCreateFile, Runnable onFileReplaced) {
        if (dataSource instanceof Connections own) {
            own.maintain(mayCreateFile, onFileReplaced);
        }
    }

    /** Closes the store's own connections. A pool of the application stays open. */
    public void disconnect() {
        if (dataSource instanceof Connections own) {
            own.close();
        }
    }

    /** All tables in the schema of the store. */
    public final List<String> tables(JdbcTemplate jdbc) {
        return dialect().tables(jdbc, names.locate(this, jdbc));
    }

    /** Refuses a damaged table; null checks the whole database. */
    public final void requireSound(@Nullable String table) {
        query(jdbc -> dialect().defect(jdbc, table)).ifPresent(defect -> {
            throw new StoreException(Dialect.DAMAGED.formatted(place, defect), true);
        });
    }

    /** Refuses a database that would not keep names exactly. */
    public final void requireExact() {
        query(dialect()::inexactness).ifPresent(reason -> {
            throw new StoreException(place + " " + reason, true);
        });
    }

    /** Refuses this database. The reason is followed by the advice to use another one. */
    protected final StoreException refusal(String reason) {
        return new StoreException(
                Terms.of("%s %s set dispatch.store.file or dispatch.store.url to another one")
                        .formatted(place, reason),
                true);
    }
}
