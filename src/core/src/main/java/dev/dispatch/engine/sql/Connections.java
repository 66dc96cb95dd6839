package dev.dispatch.engine.sql;

import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.settings.StoreLocation;
import dev.dispatch.engine.settings.Terms;
import java.io.File;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.FileSystemUtils;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConfig.SynchronousMode;
import org.sqlite.SQLiteDataSource;
import org.sqlite.SQLiteJDBCLoader;

/**
 * Connections of the store's own, outside any pool of the application. Keeps returned connections for the next caller, so one thread needs one
 * connection. Thread-safe.
 */
public final class Connections extends DelegatingDataSource implements AutoCloseable {
    private record Session(Connection connection, int generation, BooleanSupplier isExpired) {
        void close() {
            JdbcUtils.closeConnection(connection);
        }
    }

    private final @Nullable StoreFile file;
    private final Supplier<BooleanSupplier> expiry;
    private final Deque<Session> idle = new ArrayDeque<>();

    /** Counts evictions. A connection of an earlier generation is closed when it is returned. */
    private int generation;

    private boolean isClosed;

    private Connections(DataSource driver, @Nullable Path file) {
        this(driver, file, () -> () -> false);
    }

    /** {@code expiry} is called before each new connection. Its result tells when to replace that connection. */
    Connections(DataSource driver, @Nullable Path file, Supplier<BooleanSupplier> expiry) {
        super(driver);
        this.expiry = expiry;
        this.file = file == null ? null : new StoreFile(file, this::evict);
    }

    /**
     * Does not connect.
     *
     * @throws StartRefusedException if the driver is missing, or the location is unusable
     */
    public static Connections to(StoreLocation location, DispatchProperties.Store settings) {
        return to(location, settings, false);
    }

    /** {@code isDurable} has SQLite flush each commit. Otherwise a crash of the machine can lose the last commits, but damages nothing. */
    public static Connections to(StoreLocation location, DispatchProperties.Store settings, boolean isDurable) {
        return location.file() != null
                ? sqlite(location.file(), isDurable)
                : postgresql(String.valueOf(location.url()), settings.username(), settings.password());
    }

    public static Connections sqlite(Path file) {
        return sqlite(file, false);
    }

    private static Connections sqlite(Path file, boolean isDurable) {
        requireDriver("org.sqlite.JDBC", "dispatch.store.type=sqlite", "org.xerial:sqlite-jdbc");
        DataSource driver = Sqlite.source(file, isDurable);
        StoreFile.createFolder(file);
        return new Connections(driver, file);
    }

    public static Connections postgresql(String url, @Nullable String user, @Nullable String password) {
        requireDriver("org.postgresql.Driver", "dispatch.store.url", "org.postgresql:postgresql");
        return new Connections(Postgresql.source(url, user, password), null);
    }

    private static void requireDriver(String type, String setting, String dependency) {
        if (!ClassUtils.isPresent(type, Connections.class.getClassLoader())) {
            throw new StartRefusedException(setting + " needs a JDBC driver; add the dependency " + dependency);
        }
    }

    @Override
    public Connection getConnection() throws SQLException {
        Session session = take();
        InvocationHandler handler = (proxy, method, arguments) -> {
            try {
                return method.getName().equals("close") && keep(session)
                        ? null
                        : method.invoke(session.connection(), arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        return (Connection)
                Proxy.newProxyInstance(Connections.class.getClassLoader(), new Class<?>[] {Connection.class}, handler);
    }

    private Session take() throws SQLException {
        int lentIn;
        Session kept;
        synchronized (this) {
            lentIn = generation;
            kept = idle.pollFirst();
            if (kept == null && file != null) {
                file.requireUnchanged();
            }
        }
        if (kept != null && !kept.isExpired().getAsBoolean()) {
            return kept;
        }
        try {
            BooleanSupplier isExpired = expiry.get();
            return new Session(super.getConnection(), lentIn, isExpired);
        } finally {
            if (kept != null) {
                kept.close(); // only now, because a database in memory ends with its last connection
            }
        }
    }

    private synchronized boolean keep(Session session) throws SQLException {
        return !isClosed
                && session.generation() == generation
                && !session.connection().isClosed()
                && session.connection().getAutoCommit()
                && idle.offerFirst(session);
    }

    /** Replaces all connections by new ones. */
    public synchronized void evict() {
        generation++;
        idle.forEach(Session::close);
        idle.clear();
    }

    /** The file of SQLite is complete when the last connection is closed. */
    @Override
    public synchronized void close() {
        isClosed = true;
        evict();
    }

    /** Closes spare connections, which could go stale unnoticed, and checks the file; see {@link StoreFile#reopenIfReplaced}. */
    public synchronized void maintain(BooleanSupplier creates, Runnable onReplaced) {
        while (idle.size() > 1) {
            idle.removeLast().close();
        }
        if (file != null) {
            file.reopenIfReplaced(creates.getAsBoolean(), onReplaced);
        }
    }

    /** Each driver has a class of its own, which is loaded only when it is used. */
    private static final class Sqlite {
        /** The setting of the driver for the folder in which it unpacks the native library. */
        private static final String LIBRARY_FOLDER = "org.sqlite.tmpdir";

        /** How long an instance waits while another one writes. */
        private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(10);

        static DataSource source(Path file, boolean isDurable) {
            // Early, because the failure of a connection would not say the reason
            loadLibrary();
            SQLiteConfig config = new SQLiteConfig();
            config.setBusyTimeout((int) BUSY_TIMEOUT.toMillis());
            config.setSynchronous(isDurable ? SynchronousMode.FULL : SynchronousMode.NORMAL);
            SQLiteDataSource source = new SQLiteDataSource(config);
            source.setUrl("jdbc:sqlite:" + file);
            return source;
        }

        /**
         * Loads the native library of SQLite, and deletes its file at once: a process that is killed would leave it behind.
         *
         * @throws StartRefusedException if the library cannot be unpacked or loaded
         */
        private static synchronized void loadLibrary() {
            String setting = System.getProperty(LIBRARY_FOLDER);
            String temporary = setting == null ? System.getProperty("java.io.tmpdir") : setting;
            try {
                // Windows cannot delete the file of a loaded library; the driver does so at a later start
                if (System.getProperty("org.sqlite.lib.path") != null || File.separatorChar == '\\') {
                    SQLiteJDBCLoader.initialize();
                    return;
                }
                Path folder = Files.createTempDirectory(Path.of(temporary), "dispatch-sqlite");
                System.setProperty(LIBRARY_FOLDER, folder.toString());
                try {
                    SQLiteJDBCLoader.initialize();
                } finally {
                    if (setting == null) {
                        System.clearProperty(LIBRARY_FOLDER);
                    } else {
                        System.setProperty(LIBRARY_FOLDER, setting);
                    }
                    // Not by the path: on NFS, the open library keeps a file in the folder, which is harmless
                    FileSystemUtils.deleteRecursively(folder.toFile());
                }
            } catch (Exception e) {
                throw new StartRefusedException(Terms.of(
                                "dispatch.store.type=sqlite: cannot unpack or load the library of SQLite in %s; set -Dorg.sqlite.tmpdir to a folder that "
                                        + "is writable and not mounted noexec, or set dispatch.store.type=none")
                        .formatted(temporary));
            }
        }
    }

    private static final class Postgresql {
        private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
        private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(30);

        static DataSource source(String url, @Nullable String user, @Nullable String password) {
            // The driver logs a malformed URL, and the parameters may hold a password
            boolean malformed =
                    url.matches("[^?/]*//[^?/]*@.*") || Driver.parseURL(url.replaceAll("\\?.*", ""), null) == null;
            Properties parameters = malformed ? null : Driver.parseURL(url, defaults());
            if (parameters == null) {
                throw new StartRefusedException(
                        Terms.of("dispatch.store.url=***: must be a URL such as jdbc:postgresql://host:5432/database"));
            }
            Properties settings = defaults();
            // A frozen server accepts connections, and then says nothing
            PGProperty.LOGIN_TIMEOUT.set(settings, PGProperty.CONNECT_TIMEOUT.getOrDefault(parameters));
            // The driver gets the URL itself, because its plugins have parameters that its DataSource does not know
            String rest = override(url, settings, PGProperty.USER, user);
            // Spring and the driver log the URL at the debug level
            for (PGProperty secret : List.of(PGProperty.PASSWORD, PGProperty.SSL_PASSWORD)) {
                if (url.matches(".*[?&]" + secret.getName() + "=.*")) {
                    rest = override(rest, settings, secret, secret.getOrDefault(parameters));
                }
            }
            rest = override(rest, settings, PGProperty.PASSWORD, password);
            return new SimpleDriverDataSource(new Driver(), rest, settings);
        }

        /** Sets a parameter if it has a value. Returns the URL without that parameter then, because the driver prefers the URL. */
        private static String override(String url, Properties settings, PGProperty parameter, @Nullable String value) {
            if (value == null) {
                return url;
            }
            parameter.set(settings, value);
            return url.replaceAll("(?<=[?&])" + parameter.getName() + "=[^&]*", "");
        }

        /** The parameters of a connection to PostgreSQL that the URL can override. */
        private static Properties defaults() {
            Properties defaults = new Properties();
            PGProperty.APPLICATION_NAME.set(defaults, "dispatch");
            PGProperty.CONNECT_TIMEOUT.set(defaults, (int) CONNECT_TIMEOUT.toSeconds());
            PGProperty.SOCKET_TIMEOUT.set(defaults, (int) SOCKET_TIMEOUT.toSeconds());
            PGProperty.TCP_KEEP_ALIVE.set(defaults, true);
            // If the URL has several hosts, the others accept no writes
            PGProperty.TARGET_SERVER_TYPE.set(defaults, "preferPrimary");
            // A pooler such as PgBouncer gives each transaction another session, which lacks statements that were
            // prepared
            PGProperty.PREPARE_THRESHOLD.set(defaults, 0);
            return defaults;
        }
    }
}
