package dev.dispatch.grid.sql;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Gives a connection the settings that the store needs, and restores the former ones when it is closed. A connection
 * from the pool of an application may lack auto-commit and a timeout, and must go back unchanged.
 */
final class ConnectionSettings implements AutoCloseable {
    private final Connection connection;
    private final NetworkTimeout timeout;
    private final boolean hadAutoCommit;
    private final int formerTimeoutMillis;

    ConnectionSettings(Connection connection, NetworkTimeout timeout) throws SQLException {
        this.connection = connection;
        this.timeout = timeout;
        this.hadAutoCommit = connection.getAutoCommit();
        this.formerTimeoutMillis = connection.getNetworkTimeout();
    }

    void apply() throws SQLException {
        if (timeout.replaces(formerTimeoutMillis)) {
            connection.setNetworkTimeout(Runnable::run, (int) timeout.duration().toMillis());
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
        if (timeout.replaces(formerTimeoutMillis)) {
            connection.setNetworkTimeout(Runnable::run, formerTimeoutMillis);
        }
    }
}
