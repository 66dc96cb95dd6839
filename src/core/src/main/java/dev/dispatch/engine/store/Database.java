package dev.dispatch.engine.store;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The database of the store: its transactions and its schema. A failure becomes a {@link StoreException}. */
public class Database {
    /** The newest migration. */
    private static final int VERSION = 1;

    private static final int TRIES = 20;
    private static final Duration PAUSE = Duration.ofMillis(250);

    public final Dialect dialect;

    /** The file or URL, for messages. */
    public final String place;

    private final DataSource dataSource;
    private final String cluster;

    /**
     * Does not connect.
     *
     * @param cluster the name of the cluster, which must be that of the database
     */
    public Database(DataSource dataSource, Dialect dialect, String place, String cluster) {
        this.dataSource = dataSource;
        this.dialect = dialect;
        this.place = place;
        this.cluster = cluster;
    }

    public <T> T read(Function<JdbcTemplate, T> statements) {
        return run("BEGIN", statements);
    }

    public <T> T write(Function<JdbcTemplate, T> statements) {
        return run(dialect.beginWrite, statements);
    }

    /**
     * Not by {@code setAutoCommit}: then SQLite's driver begins the next transaction with each commit, and other centers could not write
     * until the connection is back in the pool.
     */
    private <T> T run(String begin, Function<JdbcTemplate, T> statements) {
        return query(jdbc -> {
            jdbc.execute(begin);
            try {
                T result = statements.apply(jdbc);
                jdbc.execute("COMMIT");
                return result;
            } catch (Throwable failure) {
                try {
                    jdbc.execute("ROLLBACK");
                } catch (RuntimeException e) {
                    failure.addSuppressed(e);
                }
                throw failure;
            }
        });
    }

    /** Runs statements on one connection, without the two round trips of a transaction. */
    public <T> T query(Function<JdbcTemplate, T> statements) {
        try (Connection connection = dataSource.getConnection();
                AutoCommit autoCommit = new AutoCommit(connection, connection.getAutoCommit())) {
            autoCommit.enable();
            return statements.apply(new JdbcTemplate(new SingleConnectionDataSource(connection, true)));
        } catch (SQLException | RuntimeException e) {
            throw explain(e);
        }
    }

    /** The pool of an application may have auto-commit off, and gets its connection back in that mode. */
    private record AutoCommit(Connection connection, boolean wasOn) implements AutoCloseable {
        void enable() throws SQLException {
            if (!wasOn) {
                connection.setAutoCommit(true);
            }
        }

        @Override
        public void close() throws SQLException {
            if (!wasOn) {
                connection.setAutoCommit(false);
            }
        }
    }

    /** A {@link StoreException} if the failure comes from the database, to which new connections are made then. */
    private RuntimeException explain(Exception failure) {
        SQLException cause = null;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof SQLException sql) {
                cause = sql;
            }
        }
        if (cause != null) {
            if (!dialect.rejectsRow(cause) && dataSource instanceof HikariDataSource pool && pool.isRunning()) {
                // A connection can look alive and be useless, such as one to a server that has become a standby
                pool.getHikariPoolMXBean().softEvictConnections();
            }
            return dialect.explain(place, cause);
        }
        return failure instanceof RuntimeException other ? other : new IllegalStateException(failure);
    }

    /** Why the database rejects a row; null if the whole store has failed. */
    @Nullable
    public String rejection(StoreException failure) {
        return failure.getCause() instanceof SQLException cause && dialect.rejectsRow(cause)
                ? Dialect.message(cause)
                : null;
    }

    /** Checks the whole database. */
    public void requireSound() {
        read(dialect::defect).ifPresent(defect -> {
            throw new StoreException(Dialect.DAMAGED.formatted(place, defect), true);
        });
    }

    /**
     * Creates or upgrades the tables.
     *
     * @throws StoreException permanent if the file is not a database or damaged, of another program, of another cluster or of a later version
     *     of Dispatch, or if it cannot be used for another lasting reason; nothing is changed then
     */
    public void migrate() {
        // At most starts there is nothing to do, and Flyway alone would take half a second of processor time
        if (read(this::requireOwnTables) < VERSION) {
            requireSound();
            migrate("migration", "flyway_schema_history");
            write(jdbc -> jdbc.update("INSERT INTO cluster (id, name) VALUES (1, ?) ON CONFLICT DO NOTHING", cluster));
            read(this::requireOwnTables);
        }
    }

    /** Returns the version of the tables, 0 if there are none. */
    private int requireOwnTables(JdbcTemplate jdbc) {
        List<String> tables = jdbc.queryForList(dialect.selectTables, String.class);
        if (tables.isEmpty()) {
            return 0;
        }
        if (!tables.contains("flyway_schema_history")) {
            throw refusal("has the tables of another program;");
        }
        int version = JdbcClient.create(jdbc)
                .sql("SELECT coalesce(max(CAST(version AS INTEGER)), 0) FROM flyway_schema_history WHERE success")
                .query(Integer.class)
                .single();
        if (version > VERSION) {
            throw refusal(
                    "was written by a newer version of Dispatch (schema %d, this one knows %d); start that version, or"
                            .formatted(version, VERSION));
        }
        List<String> owner = version == 0 ? List.of() : jdbc.queryForList("SELECT name FROM cluster", String.class);
        if (owner.isEmpty()) {
            return 0; // another center is still creating the tables
        }
        if (!owner.contains(cluster)) {
            throw refusal(
                    "belongs to the cluster %s, and DISPATCH_CLUSTER_NAME is %s;".formatted(owner.get(0), cluster));
        }
        return version;
    }

    private StoreException refusal(String reason) {
        return new StoreException(
                "%s %s set DISPATCH_STORE_FILE or DISPATCH_STORE_URL to another one".formatted(place, reason), true);
    }

    /**
     * Runs the migrations of a folder, which {@code history} lists. Tries several times, because other centers may do the same at the same
     * moment.
     */
    public void migrate(String folder, String history) {
        FluentConfiguration flyway = Flyway.configure()
                .locations("classpath:dispatch/db/%s/%s"
                        .formatted(folder, dialect.name().toLowerCase(Locale.ROOT)))
                .table(history)
                .baselineOnMigrate(!history.startsWith("flyway")) // beside the tables of an application
                .baselineVersion("0");
        for (int attempt = 1; ; attempt++) {
            try {
                query(jdbc -> {
                    dialect.prepare(jdbc, place);
                    // Flyway would take a second connection, which a small pool lacks
                    return flyway.dataSource(jdbc.getDataSource()).load().migrate();
                });
                return;
            } catch (RuntimeException failure) {
                if (attempt == TRIES || (failure instanceof StoreException store && store.isPermanent())) {
                    throw failure;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}
