package dev.dispatch.engine.store.sql.pool;

import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import com.zaxxer.hikari.util.DriverDataSource;
import com.zaxxer.hikari.util.PropertyElf;
import com.zaxxer.hikari.util.UtilityElf;
import dev.dispatch.engine.background.Daemons;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ClassUtils;

/**
 * Makes connections as a pool of HikariCP does, but outside it. Reads the configuration each time, as credentials can
 * rotate. A second pool would add threads and log lines, and set the login timeout of the whole JVM. Thread-safe.
 */
final class HikariConnector {
    /** Each connection to such a URL has a database of its own. */
    private static final Pattern PRIVATE =
            Pattern.compile("jdbc:sqlite:(|:memory:.*|file::memory:.*|.*mode=memory.*)|jdbc:h2:mem:(;.*)?");

    private static final Pattern SEVERAL_MYSQL_HOSTS = Pattern.compile("jdbc:mysql://[^/?(]+,");

    /** The pool logs in ahead of time, so its own timeout can be shorter than a login. */
    private static final long MIN_LOGIN_MILLIS = 5_000;

    /** How long a connection that came too late waits for the next retry of the store. */
    private static final Duration KEEP_LATE = Duration.ofMinutes(1);

    private final HikariDataSource pool;
    private final PostgresqlHosts hosts = new PostgresqlHosts();
    private final Queue<CompletableFuture<Connection>> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable Connection> late = new AtomicReference<>();

    private HikariConnector(HikariDataSource pool) {
        this.pool = pool;
    }

    /**
     * Empty for another pool, and for a decorator or subclass, which may choose the schema or the user of a connection.
     */
    static Optional<HikariConnector> of(DataSource source) {
        return source instanceof HikariDataSource pool // also a scoped proxy, whose target can change
                        && ClassUtils.getMethod(ClassUtils.getUserClass(pool), "getConnection")
                                        .getDeclaringClass()
                                == HikariDataSource.class
                ? Optional.of(new HikariConnector(pool))
                : Optional.empty();
    }

    /**
     * An application gives SQLite a pool of one because its transactions would fail beside those of another connection.
     */
    boolean allowsAnotherConnection() {
        String url = pool.getJdbcUrl();
        boolean isSingle = pool.getMaximumPoolSize() == 1;
        return url == null
                ? !isSingle && (pool.getDataSource() != null || pool.getDataSourceClassName() != null)
                : !PRIVATE.matcher(url).matches() && !(isSingle && url.startsWith("jdbc:sqlite:"));
    }

    /**
     * Tells when to replace a connection that is made now: after the {@code maxLifetime} of the pool, or when the pool
     * has another user.
     */
    BooleanSupplier expiry() {
        long start = System.nanoTime();
        // Not by credentials(): a provider may call a remote service, and return a new token each time
        String user = pool.getUsername();
        return () -> {
            long lifetime = TimeUnit.MILLISECONDS.toNanos(pool.getMaxLifetime());
            return (lifetime > 0 && System.nanoTime() - start >= lifetime) || !Objects.equals(user, pool.getUsername());
        };
    }

    /**
     * Waits for a limited time, because a driver can wait for ever for a server that has accepted the connection. A
     * connection that comes later serves another call, because a driver may need that long each time, to give up a dead
     * host and try the next one.
     */
    Connection connect(Duration atMost) throws SQLException {
        Connection kept = late.getAndSet(null);
        if (kept != null) {
            return kept;
        }
        long millis = Math.min(Math.max(MIN_LOGIN_MILLIS, pool.getConnectionTimeout()), atMost.toMillis());
        CompletableFuture<Connection> attempt = new CompletableFuture<>();
        Daemons.start("worker-store-connect", () -> connect(attempt, millis));
        waiting.add(attempt);
        try {
            return attempt.orTimeout(millis, TimeUnit.MILLISECONDS).get();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof SQLException failure) {
                throw failure;
            }
            hosts.skipLatest();
            throw new SQLTransientConnectionException(
                    cause instanceof TimeoutException ? "no answer within " + millis + " ms" : String.valueOf(cause),
                    cause);
        } catch (InterruptedException e) {
            if (!attempt.cancel(false) && !attempt.isCompletedExceptionally()) {
                JdbcUtils.closeConnection(attempt.join());
            }
            Thread.currentThread().interrupt();
            throw new SQLTransientConnectionException("interrupted", e);
        } finally {
            waiting.removeIf(CompletableFuture::isDone);
        }
    }

    private void connect(CompletableFuture<Connection> attempt, long millis) {
        Connection connection = null;
        try {
            connection = open(credentials());
            configure(connection, millis);
            if (attempt.complete(connection) || (!attempt.isCancelled() && passOn(connection))) {
                return;
            }
        } catch (SQLException | RuntimeException | LinkageError e) {
            attempt.completeExceptionally(e);
        }
        JdbcUtils.closeConnection(connection);
    }

    /** Offers a late connection to the calls that wait, or else to the next one. Returns false if nobody needs it. */
    private boolean passOn(Connection connection) {
        if (waiting.stream().anyMatch(call -> call.complete(connection))) {
            return true;
        }
        if (!late.compareAndSet(null, connection)) {
            return false;
        }
        CompletableFuture.delayedExecutor(KEEP_LATE.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                .execute(() -> {
                    if (late.compareAndSet(connection, null)) {
                        JdbcUtils.closeConnection(connection);
                    }
                });
        return true;
    }

    private Credentials credentials() {
        HikariCredentialsProvider provider = pool.getCredentialsProvider();
        if (provider != null) {
            return provider.getCredentials();
        }
        // For a subclass that overrides these getters, as for tokens that expire
        return Boolean.getBoolean("com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride")
                ? Credentials.of(pool.getUsername(), pool.getPassword())
                : pool.getCredentials();
    }

    private Connection open(Credentials login) throws SQLException {
        if (pool.getDataSource() != null) {
            return logIn(pool.getDataSource(), login);
        }
        if (pool.getDataSourceClassName() != null) {
            DataSource driver = UtilityElf.createInstance(pool.getDataSourceClassName(), DataSource.class);
            PropertyElf.setTargetFromProperties(driver, pool.getDataSourceProperties());
            return logIn(driver, login);
        }
        return hosts.connect(pool.getJdbcUrl(), url -> logIn(driver(url, login), login));
    }

    private DataSource driver(String url, Credentials login) {
        Properties settings = new Properties();
        settings.putAll(pool.getDataSourceProperties());
        String all = url + settings;
        if (url.startsWith("jdbc:mysql://") && all.contains("failOverReadOnly=false") && !all.contains("BeforeRetry")) {
            // After each 50 statements, Connector/J would block one until it has given up its dead first host again
            settings.setProperty("queriesBeforeRetrySource", "0");
            settings.setProperty("secondsBeforeRetrySource", "0");
        }
        if (SEVERAL_MYSQL_HOSTS.matcher(url).lookingAt() && !all.contains("connectTimeout")) {
            // Otherwise each new connection would wait 30 s for a dead first host, and heartbeats would stop
            settings.setProperty("connectTimeout", "3000");
        }
        return new DriverDataSource(url, pool.getDriverClassName(), settings, login.getUsername(), login.getPassword());
    }

    private static Connection logIn(DataSource driver, Credentials login) throws SQLException {
        return login.getUsername() == null
                ? driver.getConnection()
                : driver.getConnection(login.getUsername(), login.getPassword());
    }

    private void configure(Connection connection, long millis) throws SQLException {
        connection.setAutoCommit(true);
        if (pool.getCatalog() != null) {
            connection.setCatalog(pool.getCatalog());
        }
        if (pool.getSchema() != null) {
            connection.setSchema(pool.getSchema());
        }
        if (pool.getConnectionInitSql() != null) {
            try (Statement statement = connection.createStatement()) {
                // Ends the session of an attempt that was given up. H2 would keep the timeout for all later statements,
                // and the driver of SQLite would undo a busy_timeout that this statement sets
                if (!connection.getMetaData().getDatabaseProductName().matches("H2|SQLite")) {
                    statement.setQueryTimeout((int) TimeUnit.MILLISECONDS.toSeconds(millis) + 1);
                }
                statement.execute(pool.getConnectionInitSql());
            }
        }
    }
}
