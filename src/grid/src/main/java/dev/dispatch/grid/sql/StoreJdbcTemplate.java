package dev.dispatch.grid.sql;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Runs statements on one connection. Each is rewritten, has a {@link StatementTimeout}, and follows {@link PostgresqlStatements}. Not thread-safe. */
public final class StoreJdbcTemplate extends JdbcTemplate {
    /** A batch has one timeout, but a driver may need a round trip for each row. */
    private static final int BATCH_ROWS = 200;

    public StoreJdbcTemplate(Connection connection, UnaryOperator<String> rewrite, WaitListener waits)
            throws SQLException {
        Interceptor interceptor = new Interceptor(
                connection,
                rewrite,
                new StatementTimeout(connection),
                waits,
                PostgresqlStatements.appliesTo(connection));
        setDataSource(new SingleConnectionDataSource(interceptor.as(Connection.class), false));
    }

    @Override
    @SuppressWarnings({"rawtypes", "unchecked"}) // the type argument differs between versions of Spring 7
    public int[] batchUpdate(String sql, List rows) {
        return IntStream.iterate(0, from -> from < rows.size(), from -> from + BATCH_ROWS)
                .flatMap(from -> IntStream.of(
                        super.batchUpdate(sql, rows.subList(from, Math.min(from + BATCH_ROWS, rows.size())))))
                .toArray();
    }

    /** The handler of a proxy for a connection, or for one of its statements. */
    private record Interceptor(
            Object target,
            UnaryOperator<String> rewrite,
            StatementTimeout timeout,
            WaitListener waits,
            boolean isPostgresql)
            implements InvocationHandler {
        <T> T as(Class<T> type) {
            return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, this));
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            boolean executes = method.getName().startsWith("execute");
            boolean needsFreshPlan = isPostgresql;
            if (arguments != null
                    && arguments[0] instanceof String sql
                    && (executes || method.getName().equals("prepareStatement"))) {
                needsFreshPlan = isPostgresql && PostgresqlStatements.needsFreshPlan(sql);
                arguments[0] = rewrite.apply(isPostgresql ? PostgresqlStatements.onPrimary(sql) : sql);
            }
            Object result = executes
                    ? timeout.watch((Statement) target, () -> call(method, arguments))
                    : call(method, arguments);
            if (result instanceof Statement statement && Statement.class.isAssignableFrom(method.getReturnType())) {
                if (needsFreshPlan) {
                    PostgresqlStatements.planEachTime(statement);
                }
                return new Interceptor(statement, rewrite, timeout, waits, isPostgresql).as(method.getReturnType());
            }
            return result;
        }

        private @Nullable Object call(Method method, Object @Nullable [] arguments) throws Throwable {
            boolean mayWait = target instanceof Connection || method.getName().startsWith("execute");
            WaitListener listener = mayWait ? waits : WaitListener.NONE;
            listener.beginWait();
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            } finally {
                listener.endWait();
            }
        }
    }
}
