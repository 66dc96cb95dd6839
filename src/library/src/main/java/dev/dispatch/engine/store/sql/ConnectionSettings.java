package dev.dispatch.engine.store.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Gives a connection the settings that the store needs, and restores the former ones when it is closed. A connection
 * from the pool of an application may lack auto-commit and a timeout, and must go back unchanged.
 */
final class ConnectionSettings implements AutoCloseable {
    private final Connection connection;
    private final Duration timeout;
    private final boolean hadAutoCommit;
    private final int formerTimeoutMillis;
    private final boolean replacesTimeout;

    /**
     * Reads the present settings, and changes nothing yet.
     *
     * @param timeout the network timeout for a connection that has none; zero for no limit
     * @param isStrict whether the timeout also replaces a longer one; zero then replaces any timeout
     */
    ConnectionSettings(Connection connection, Duration timeout, boolean isStrict) throws SQLException {
        this.connection = connection;
        this.timeout = timeout;
        this.hadAutoCommit = connection.getAutoCommit();
        this.formerTimeoutMillis = connection.getNetworkTimeout();
        this.replacesTimeout = timeout.isZero()
                ? isStrict
                : formerTimeoutMillis == 0 || (isStrict && formerTimeoutMillis > timeout.toMillis());
    }

    void apply() throws SQLException {
        if (replacesTimeout) {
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
        if (replacesTimeout) {
            connection.setNetworkTimeout(Runnable::run, formerTimeoutMillis);
        }
    }
}
