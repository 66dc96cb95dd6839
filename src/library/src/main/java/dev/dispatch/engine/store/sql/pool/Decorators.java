package dev.dispatch.engine.store.sql.pool;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.PropertyAccessor;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Looks through the well-known decorators of a data source. They only log, trace or defer its connections, so the store
 * may bypass them. Any other decorator stays, and so does a subclass, because it may choose the user or the schema.
 */
final class Decorators {
    private static final String P6SPY = "com.p6spy.engine.spy.P6DataSource";

    /**
     * The field with the target, by the name of the class. These libraries are optional, and not all of them have a
     * getter.
     */
    private static final Map<String, String> TARGETS = Map.of(
            "org.springframework.jdbc.datasource.DelegatingDataSource",
            "targetDataSource",
            "org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy",
            "targetDataSource",
            "org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy",
            "targetDataSource",
            "com.github.gavlyukovskiy.boot.jdbc.decorator.DecoratedDataSource",
            "targetDataSource",
            P6SPY,
            "realDataSource",
            "io.opentelemetry.instrumentation.spring.autoconfigure.internal.instrumentation.jdbc.DataSourcePostProcessor$DataSource$$Wrapper",
            "delegate",
            "io.opentelemetry.instrumentation.jdbc.datasource.OpenTelemetryDataSource",
            "delegate",
            "net.ttddyy.dsproxy.support.ProxyDataSource",
            "dataSource",
            "net.ttddyy.dsproxy.proxy.jdk.DataSourceInvocationHandler",
            "delegate",
            "net.ttddyy.dsproxy.proxy.DataSourceProxyLogic",
            "dataSource");

    /** The hooks by which datasource-proxy can change a statement or a connection. */
    private static final List<String> HOOKS = List.of(
            "proxyConfig.queryTransformer",
            "proxyConfig.parameterTransformer",
            "proxyConfig.jdbcProxyFactory",
            "proxyConfig.methodListener.listeners");

    /** The class names of the hooks that change nothing: the defaults, loggers and tracers of these libraries. */
    private static final String PASSIVE_HOOK =
            "net\\.ttddyy\\.(dsproxy\\.\\w+\\.(NoOp|Tracing|jdk\\.)|observation\\.).*|(com\\.p6spy|com\\.github\\.gavlyukovskiy)\\..*";

    /** The query listeners of datasource-proxy itself. Those in {@code lifecycle} call code of the application. */
    private static final String PASSIVE_LISTENER = "net\\.ttddyy\\.dsproxy\\.listener\\.(?!lifecycle\\.).*";

    private Decorators() {}

    /** The first data source in the chain that the store must not bypass. */
    static DataSource unwrap(DataSource source) {
        Object target = target(Proxy.isProxyClass(source.getClass()) ? Proxy.getInvocationHandler(source) : source);
        return target instanceof DataSource inner ? unwrap(inner) : source;
    }

    /**
     * Null unless this is a known decorator that changes nothing. Another version of its library may lack the field.
     */
    private static @Nullable Object target(Object decorator) {
        String field = TARGETS.get(decorator.getClass().getName());
        if (field == null
                || !isPassive(hooksOf(decorator))
                || actsBeforeQueries(read(decorator, "proxyConfig.queryListener"))) {
            return null;
        }
        Object target = read(decorator, field);
        return target == null || target instanceof DataSource ? target : target(target);
    }

    private static @Nullable Object hooksOf(Object decorator) {
        if (!decorator.getClass().getName().equals(P6SPY)) {
            return HOOKS.stream().map(hook -> read(decorator, hook)).toList();
        }
        Object factory = read(decorator, "jdbcEventListenerFactory");
        if (factory == null) { // P6Spy chooses it at the first connection
            ClassLoader loader = decorator.getClass().getClassLoader();
            factory = call(
                    ClassUtils.resolveClassName("com.p6spy.engine.spy.JdbcEventListenerFactoryLoader", loader),
                    null,
                    "load");
        }
        return call(Objects.requireNonNull(factory).getClass(), factory, "createJdbcEventListener");
    }

    private static @Nullable Object call(Class<?> type, @Nullable Object owner, String name) {
        Method method = Objects.requireNonNull(ReflectionUtils.findMethod(type, name));
        ReflectionUtils.makeAccessible(method);
        return ReflectionUtils.invokeMethod(method, owner);
    }

    private static boolean isPassive(@Nullable Object hook) {
        if (hook instanceof List<?> several) {
            return several.stream().allMatch(Decorators::isPassive);
        }
        return hook == null
                || (hook.getClass().getName().matches(PASSIVE_HOOK) && isPassive(read(hook, "eventListeners")));
    }

    /** Whether a query listener of datasource-proxy runs code of the application first, which may choose the schema. */
    private static boolean actsBeforeQueries(@Nullable Object listener) {
        if (listener == null) {
            return false;
        }
        if (read(listener, "listeners") instanceof List<?> chain) {
            return chain.stream().anyMatch(Decorators::actsBeforeQueries);
        }
        return Stream.of(listener.getClass().getMethods())
                .filter(method -> method.getName().equals("beforeQuery"))
                .map(method -> method.getDeclaringClass().getName())
                .anyMatch(owner -> !owner.matches(PASSIVE_LISTENER) && !owner.matches(PASSIVE_HOOK));
    }

    private static @Nullable Object read(Object owner, String path) {
        PropertyAccessor fields = PropertyAccessorFactory.forDirectFieldAccess(owner);
        return fields.isReadableProperty(path) ? fields.getPropertyValue(path) : null;
    }
}
