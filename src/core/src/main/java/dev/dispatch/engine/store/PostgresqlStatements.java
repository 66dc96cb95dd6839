package dev.dispatch.engine.store;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.springframework.util.ClassUtils;

/**
 * Has PostgreSQL run each statement of the store on the primary, with a fresh plan. It changes nothing in the session, which may belong to the
 * application.
 */
final class PostgresqlStatements {
    private static final ClassLoader LOADER = PostgresqlStatements.class.getClassLoader();
    private static final boolean HAS_DRIVER = ClassUtils.isPresent("org.postgresql.PGConnection", LOADER);

    /** Pgpool-II sends a query to a replica, also within a transaction, unless the query begins with this comment. */
    private static final String ON_PRIMARY = "/*NO LOAD BALANCE*/ ";

    private PostgresqlStatements() {}

    /** Decorates a connection to PostgreSQL, and returns any other as it is. */
    static Connection on(Connection connection) throws SQLException {
        return HAS_DRIVER && connection.isWrapperFor(PGConnection.class)
                ? (Connection) decorate(Connection.class, connection)
                : connection;
    }

    private static Object decorate(Class<?> type, Object target) {
        return Proxy.newProxyInstance(LOADER, new Class<?>[] {type}, (proxy, method, arguments) -> {
            try {
                return invoke(target, method, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        });
    }

    private static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments)
            throws ReflectiveOperationException, SQLException {
        if (arguments != null && arguments[0] instanceof String sql && sql.startsWith("SELECT ")) {
            arguments[0] = ON_PRIMARY + sql;
        }
        Object result = method.invoke(target, arguments);
        if (result instanceof Statement statement && statement.isWrapperFor(PGStatement.class)) {
            // The server keeps the plan of a named statement. A plan for an empty table scans that table, however large
            // it has become
            statement.unwrap(PGStatement.class).setPrepareThreshold(0);
        }
        return method.getName().equals("createStatement") ? decorate(Statement.class, result) : result;
    }
}
