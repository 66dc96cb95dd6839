package dev.dispatch.engine.store.sql.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.springframework.util.ClassUtils;

/**
 * What the statements of the store need on PostgreSQL. Changes nothing in the session, which may belong to the
 * application. Only {@link #appliesTo} and the public methods work without the driver.
 */
public final class PostgresqlStatements {
    private static final boolean HAS_DRIVER =
            ClassUtils.isPresent("org.postgresql.PGConnection", PostgresqlStatements.class.getClassLoader());

    /** Pgpool-II sends a query to a replica, also within a transaction, unless the query begins with this comment. */
    private static final String ON_PRIMARY = "/*NO LOAD BALANCE*/ ";

    /** Ends a query whose plan the server may keep, because its caller rules out a sequential scan. */
    public static final String KEEP_PLAN = " /*KEEP PLAN*/";

    private PostgresqlStatements() {}

    static boolean appliesTo(Connection connection) throws SQLException {
        return HAS_DRIVER && connection.isWrapperFor(PGConnection.class);
    }

    public static String onPrimary(String sql) {
        return sql.startsWith("SELECT ") ? ON_PRIMARY + sql : sql;
    }

    /**
     * Whether the best plan depends on the size of a table. That of an insert, or of the pipeline that begins a save,
     * does not.
     */
    static boolean needsFreshPlan(String sql) {
        return !sql.startsWith("INSERT ") && !sql.startsWith("BEGIN ") && !sql.endsWith(KEEP_PLAN);
    }

    /**
     * The server keeps the plan of a named statement. A plan for an empty table scans that table, however large it has
     * become.
     */
    static void planEachTime(Statement statement) throws SQLException {
        if (statement.isWrapperFor(PGStatement.class)) {
            statement.unwrap(PGStatement.class).setPrepareThreshold(0);
        }
    }

    /** False if the driver names no statements, as is the default for {@code dispatch.store.url}. */
    static boolean keepsPlans(Connection connection) throws SQLException {
        return connection.unwrap(PGConnection.class).getPrepareThreshold() != 0;
    }

    /** With {@code prepareThreshold=-1}, the driver mixes up the columns of statements that share a round trip. */
    public static boolean forcesBinaryResults(Connection connection) throws SQLException {
        return appliesTo(connection) && connection.unwrap(PGConnection.class).getPrepareThreshold() < 0;
    }

    /** Unlike {@link Statement#cancel}, this does not block the running statement while the server is unreachable. */
    static void cancel(Connection connection) throws SQLException {
        connection.unwrap(PGConnection.class).cancelQuery();
    }
}
