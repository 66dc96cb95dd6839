package dev.dispatch.engine.store.tables;

import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The ways in which an application can lend a session of PostgreSQL to the store. */
enum SessionMode {
    PLAIN,
    MANUAL_COMMIT,
    /** The store cannot reach the classes of the driver. */
    HIDDEN_DRIVER,
    NEVER_PREPARED,
    SIMPLE_QUERIES,
    PGBOUNCER;

    /**
     * Reconnects a session in this mode, and returns the source for the store. Unlike a pool, the source resets
     * nothing.
     */
    DataSource lend(SingleConnectionDataSource session) throws IOException, SQLException {
        String url = Objects.requireNonNull(session.getUrl());
        session.setUrl(
                switch (this) {
                    case NEVER_PREPARED -> url + "?prepareThreshold=0";
                    case SIMPLE_QUERIES -> url + "?preferQueryMode=simple";
                    case PGBOUNCER -> PostgresqlServer.shared().pool(url) + "?prepareThreshold=0";
                    default -> url;
                });
        session.setAutoCommit(this != MANUAL_COMMIT);
        session.resetConnection();
        if (this != HIDDEN_DRIVER) {
            return session;
        }
        Connection opaque = mock(Connection.class, delegatesTo(session.getConnection()));
        doReturn(false).when(opaque).isWrapperFor(any());
        return new SingleConnectionDataSource(opaque, true);
    }
}
