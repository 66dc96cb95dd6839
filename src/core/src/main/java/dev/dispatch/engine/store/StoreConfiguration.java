package dev.dispatch.engine.store;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.settings.StoreLocation;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.util.FileSystemUtils;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConfig.SynchronousMode;
import org.sqlite.SQLiteDataSource;
import org.sqlite.SQLiteJDBCLoader;

public class StoreConfiguration {
    public static final int MAX_CONNECTIONS = 4;

    /** The setting of SQLite's driver for the folder in which it unpacks the native library. */
    private static final String LIBRARY_FOLDER = "org.sqlite.tmpdir";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(30);
    /** How long a center waits while another one writes. */
    private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(10);

    public static HikariDataSource connect(StoreLocation location, DispatchProperties.Store settings) {
        return location.file() != null
                ? sqlite(location.file())
                : postgresql(String.valueOf(location.url()), settings.username(), settings.password());
    }

    public static HikariDataSource sqlite(Path file) {
        // Early, because the failure of a connection would not say the reason
        loadSqlite();
        SQLiteConfig config = new SQLiteConfig();
        config.setBusyTimeout((int) BUSY_TIMEOUT.toMillis());
        // A crash of the process loses no commit. One of the machine can lose the last, but damages nothing
        config.setSynchronous(SynchronousMode.NORMAL);
        createFolder(file);
        SQLiteDataSource source = new SQLiteDataSource(config);
        source.setUrl("jdbc:sqlite:" + file);
        return pool(source, CONNECT_TIMEOUT);
    }

    /**
     * Loads the native library of SQLite, and deletes its file at once: a process that is killed would leave it behind.
     *
     * @throws StartRefusedException if the library cannot be unpacked or loaded
     */
    private static synchronized void loadSqlite() {
        String temporary = System.getProperty(LIBRARY_FOLDER, System.getProperty("java.io.tmpdir"));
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
                System.setProperty(LIBRARY_FOLDER, temporary);
                // Not by the path: on NFS, the open library keeps a file in the folder, which is harmless
                FileSystemUtils.deleteRecursively(folder.toFile());
            }
        } catch (Exception e) {
            throw new StartRefusedException(
                    ("DISPATCH_STORE=sqlite: cannot unpack or load the library of SQLite in %s; set -Dorg.sqlite.tmpdir to a folder that "
                                    + "is writable and not mounted noexec, or set DISPATCH_STORE=none")
                            .formatted(temporary));
        }
    }

    /** Creates only the last folder of the path, so most mistyped paths are refused instead of creating an empty store. */
    static void createFolder(Path file) {
        File folder = file.toAbsolutePath().resolveSibling("").toFile();
        // Another center may create it at the same time
        if (!folder.mkdir() && !folder.isDirectory()) {
            throw new StartRefusedException(Dialect.NOT_WRITABLE.formatted(file, "cannot create its folder"));
        }
    }

    public static HikariDataSource postgresql(String url, @Nullable String user, @Nullable String password) {
        // The driver logs a malformed URL, and the parameters may hold a password
        boolean malformed =
                url.matches("[^?/]*//[^?/]*@.*") || Driver.parseURL(url.replaceAll("\\?.*", ""), null) == null;
        Properties parameters = malformed ? null : Driver.parseURL(url, defaults());
        if (parameters == null) {
            throw new StartRefusedException(
                    "DISPATCH_STORE_URL=***: must be a URL such as jdbc:postgresql://host:5432/database");
        }
        PGSimpleDataSource source = new PGSimpleDataSource();
        for (PGProperty property : PGProperty.values()) {
            source.setProperty(property, property.getOrDefault(parameters));
        }
        if (user != null) {
            source.setUser(user);
        }
        if (password != null) {
            source.setPassword(password);
        }
        int seconds = source.getConnectTimeout(); // 0 means no limit
        return pool(source, seconds > 0 ? Duration.ofSeconds(seconds) : CONNECT_TIMEOUT);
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
        // A pooler such as PgBouncer gives each transaction another session, which lacks statements that were prepared
        PGProperty.PREPARE_THRESHOLD.set(defaults, 0);
        return defaults;
    }

    /** Creates a pool, which connects when it is first used. */
    private static HikariDataSource pool(DataSource source, Duration timeout) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(source);
        pool.setPoolName("store");
        pool.setMaximumPoolSize(MAX_CONNECTIONS);
        pool.setMinimumIdle(1);
        pool.setConnectionTimeout(timeout.toMillis());
        return pool;
    }
}
