package dev.dispatch.engine.store.sql.pool;

import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.Dialect;
import dev.dispatch.engine.store.sql.dialect.Dialects;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.StringUtils;
import org.sqlite.SQLiteConfig.TransactionMode;
import org.sqlite.SQLiteConnection;

/**
 * Detects settings of H2 and SQLite with which turns or saves harm the application. Only the application can change
 * them.
 */
public final class EmbeddedDatabaseCheck {
    /** A file of this process that H2 reads by a channel, which an interrupt closes. */
    private static final Pattern INTERRUPTIBLE =
            Pattern.compile("jdbc:h2:(?!(\\w+:)*(async|retry|tcp|ssl|mem\\w*|nioMem\\w*):)");

    private static final Logger log = LoggerFactory.getLogger(EmbeddedDatabaseCheck.class);

    private EmbeddedDatabaseCheck() {}

    /** {@code isOnlyConnection} says that the store and the application are known to share one connection. */
    static void warn(Dialect dialect, Connection connection, boolean isOnlyConnection) throws SQLException {
        if (dialect.equals(Dialects.H2)
                && INTERRUPTIBLE.matcher(connection.getMetaData().getURL()).lookingAt()) {
            log.warn(
                    "{} is a file that H2 closes if a turn is interrupted while it reads; begin its URL with jdbc:h2:async: instead",
                    ApplicationDatabase.PLACE);
        }
        if (dialect.equals(Dialects.SQLITE) && !isOnlyConnection && Sqlite.defersLocks(connection)) {
            log.warn(
                    "{} is SQLite, where a transaction that reads and then writes fails if the store writes in between; add transaction_mode=IMMEDIATE to its URL",
                    ApplicationDatabase.PLACE);
        }
    }

    /** Must run after the scripts, because they switch SQLite to WAL. A database in memory has no such mode. */
    public static void warnOfJournalMode(Database database) {
        String fileWithoutWal =
                "SELECT 1 FROM pragma_journal_mode, pragma_database_list WHERE name = 'main' AND file <> '' AND journal_mode <> 'wal'";
        if (database.dialect().equals(Dialects.SQLITE)
                && database.place.equals(ApplicationDatabase.PLACE)
                && !database.query(jdbc -> jdbc.queryForList(fileWithoutWal)).isEmpty()) {
            log.warn(
                    "{} is SQLite without WAL, where reads and writes wait for each other; set journal_mode=WAL in its URL",
                    ApplicationDatabase.PLACE);
        }
    }

    /** Whether the database has no file, so that its data ends with its process. */
    public static boolean isInMemory(Database database) {
        Dialect dialect = database.dialect();
        if (!dialect.equals(Dialects.H2) && !dialect.equals(Dialects.SQLITE)) {
            return false;
        }
        String file = dialect.equals(Dialects.H2)
                ? "SELECT DATABASE_PATH()"
                : "SELECT file FROM pragma_database_list WHERE name = 'main'";
        return database.query(jdbc -> !StringUtils.hasText(jdbc.queryForObject(file, String.class)));
    }

    /**
     * Whether a connection holds the write lock after a commit: SQLite's driver begins the next transaction at once.
     */
    public static boolean keepsWriteLock(Dialect dialect, Connection connection) throws SQLException {
        return dialect.equals(Dialects.SQLITE)
                && !connection.getAutoCommit()
                && !connection.isReadOnly()
                && !Sqlite.defersLocks(connection);
    }

    /** Loaded only with its driver. */
    private static final class Sqlite {
        static boolean defersLocks(Connection connection) throws SQLException {
            return connection.isWrapperFor(SQLiteConnection.class)
                    && connection
                                    .unwrap(SQLiteConnection.class)
                                    .getConnectionConfig()
                                    .getTransactionMode()
                            == TransactionMode.DEFERRED;
        }
    }
}
