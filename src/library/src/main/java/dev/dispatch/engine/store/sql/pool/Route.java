package dev.dispatch.engine.store.sql.pool;

import java.lang.reflect.Method;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The way from a {@code DataSource} bean to the pool that serves the calling thread. It leads through
 * {@link Decorators} and through routers. It ends at a router with its own {@code getConnection}, which may prepare the
 * connection. Thread-safe.
 */
public final class Route {

    /** The method by which a router chooses. Its public {@code unwrap} would also skip wrappers behind the router. */
    private static final Method CHOOSE = Objects.requireNonNull(
            ReflectionUtils.findMethod(AbstractRoutingDataSource.class, "determineTargetDataSource"));

    static {
        ReflectionUtils.makeAccessible(CHOOSE);
    }

    private final DataSource source;
    private final boolean isRouter;

    public Route(DataSource bean) {
        source = Decorators.unwrap(bean);
        isRouter = source instanceof AbstractRoutingDataSource
                && ClassUtils.getMethod(source.getClass(), "getConnection").getDeclaringClass()
                        == AbstractRoutingDataSource.class;
    }

    /** The first data source on the way that the store must not bypass. Takes no connection. */
    public DataSource pool() {
        return isRouter
                ? new Route((DataSource) Objects.requireNonNull(ReflectionUtils.invokeMethod(CHOOSE, source))).pool()
                : source;
    }
}
