package dev.dispatch.faults;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Properties;
import java.util.logging.Logger;

/**
 * A JDBC driver that wraps each connection of the real driver in a {@link FaultyConnection}. The pool creates it by its
 * name.
 */
public final class FaultyDriver implements Driver {
    /** The property that delays each login. */
    static final String LOGIN_MILLIS = "login-millis";

    @Override
    public Connection connect(String url, Properties properties) throws SQLException {
        Run.holdUntil(System.currentTimeMillis() + Long.parseLong(properties.getProperty(LOGIN_MILLIS, "0")));
        return FaultyConnection.of(DriverManager.getConnection(url, properties));
    }

    @Override
    public boolean acceptsURL(String url) {
        return true;
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, Properties properties) {
        return new DriverPropertyInfo[0];
    }

    @Override
    public int getMajorVersion() {
        return 1;
    }

    @Override
    public int getMinorVersion() {
        return 0;
    }

    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }
}
