package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.save;
import static dev.dispatch.fixtures.TestDatabase.names;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.p6spy.engine.event.CompoundJdbcEventListener;
import com.p6spy.engine.event.JdbcEventListener;
import com.p6spy.engine.spy.P6DataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.fixtures.TenantRouter;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.ttddyy.dsproxy.ExecutionInfo;
import net.ttddyy.dsproxy.QueryInfo;
import net.ttddyy.dsproxy.listener.lifecycle.JdbcLifecycleEventExecutionListener;
import net.ttddyy.dsproxy.listener.lifecycle.JdbcLifecycleEventListenerAdapter;
import net.ttddyy.dsproxy.proxy.jdk.JdkJdbcProxyFactory;
import net.ttddyy.dsproxy.support.ProxyDataSource;
import net.ttddyy.dsproxy.support.ProxyDataSourceBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

/** The store bypasses a decorator that only watches, and borrows through any other one. */
@ExtendWith(OutputCaptureExtension.class)
class DecoratedPoolTests {
    private static final String BORROWS = "The store borrows its connections from";

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    private final LoggingSystem loggers = LoggingSystem.get(getClass().getClassLoader());

    @BeforeEach
    void showLog() {
        loggers.setLogLevel(ApplicationDatabase.class.getName(), LogLevel.INFO);
    }

    @AfterEach
    void hideLog() {
        loggers.setLogLevel(ApplicationDatabase.class.getName(), null);
    }

    static Stream<Named<UnaryOperator<DataSource>>> watching() {
        return Stream.of(
                named(
                        "datasource-proxy",
                        pool -> ProxyDataSourceBuilder.create(pool)
                                .countQuery()
                                .logQueryBySlf4j()
                                .afterQuery((execution, queries) -> {})
                                .build()),
                named(
                        "its JDK proxy",
                        pool -> ProxyDataSourceBuilder.create(pool)
                                .traceMethods()
                                .buildProxy()),
                named("P6Spy", P6DataSource::new),
                named("a router", pool -> new TenantRouter(new P6DataSource(pool), Map.of())),
                named(
                        "a chain",
                        pool -> new LazyConnectionDataSourceProxy(new ProxyDataSource(new P6DataSource(pool)))));
    }

    static Stream<Named<UnaryOperator<DataSource>>> changing() {
        return Stream.of(
                named("a subclass", pool -> new ProxyDataSource(pool) {}),
                named("a subclass behind a router", pool -> new TenantRouter(new ProxyDataSource(pool) {}, Map.of())),
                named("a router that prepares its connections", pool -> {
                    var router = new IsolationLevelDataSourceRouter() {
                        @Override
                        public Connection getConnection() throws SQLException {
                            Connection connection = super.getConnection();
                            connection.setSchema("PUBLIC");
                            return connection;
                        }
                    };
                    router.setTargetDataSources(Map.of());
                    router.setDefaultTargetDataSource(pool);
                    router.initialize();
                    return router;
                }),
                named("a listener of P6Spy", pool -> {
                    P6DataSource spy = new P6DataSource(pool);
                    spy.setJdbcEventListenerFactory(
                            () -> new CompoundJdbcEventListener(List.of(new JdbcEventListener() {})));
                    return spy;
                }),
                named(
                        "a transformer",
                        pool -> ProxyDataSourceBuilder.create(pool)
                                .queryTransformer(query -> query.getQuery().replace("public", "shop"))
                                .build()),
                named(
                        "a listener before queries",
                        pool -> ProxyDataSourceBuilder.create(pool)
                                .countQuery()
                                .beforeQuery((execution, queries) -> {})
                                .build()),
                named(
                        "a factory of connections",
                        pool -> ProxyDataSourceBuilder.create(pool)
                                .jdbcProxyFactory(new JdkJdbcProxyFactory() {})
                                .build()),
                named(
                        "a listener of methods",
                        pool -> ProxyDataSourceBuilder.create(pool)
                                .afterMethod(call -> {})
                                .buildProxy()));
    }

    @ParameterizedTest
    @MethodSource("watching")
    void decoratorThatOnlyWatchesIsBypassed(UnaryOperator<DataSource> decorator, CapturedOutput log) {
        assertThat(stores.store(decorator.apply(stores.pool("jdbc:h2:mem:watched")))
                        .borrowedPool())
                .isEmpty();
        assertThat(log).doesNotContain(BORROWS);
    }

    @ParameterizedTest
    @MethodSource("changing")
    void decoratorThatMayChangeSomethingLendsItsConnections(UnaryOperator<DataSource> decorator, CapturedOutput log) {
        assertThat(stores.store(decorator.apply(stores.pool("jdbc:h2:mem:changed")))
                        .borrowedPool())
                .isPresent();
        assertThat(log).containsOnlyOnce(BORROWS);
    }

    @Test
    void storeFollowsARouterToAnotherPool() {
        TenantRouter router = new TenantRouter(stores.pool("jdbc:h2:mem:first"), Map.of());
        Database store = new ApplicationDatabase(router).withTables(WorkerSchema.names("shop"));
        Function<JdbcTemplate, List<@Nullable String>> name =
                jdbc -> jdbc.queryForList("SELECT DATABASE()", String.class);
        assertThat(store.query(name)).containsExactly("FIRST");

        router.setDefaultTargetDataSource(stores.pool("jdbc:h2:mem:second"));
        router.initialize();

        assertThat(store.query(name)).containsExactly("SECOND");
        store.disconnect();
    }

    @Test
    void storeKeepsItsConnectionBehindARouterThatBalancesTheLoad() {
        AtomicInteger choices = new AtomicInteger();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return choices.incrementAndGet() % 4;
            }
        };
        router.setTargetDataSources(
                IntStream.range(0, 4).boxed().collect(toMap(key -> key, _ -> stores.pool("jdbc:h2:mem:balanced"))));
        router.initialize();
        Database store = new ApplicationDatabase(router).withTables(WorkerSchema.names("shop"));

        assertThat(IntStream.range(0, 20)
                        .mapToObj(_ -> store.query(jdbc -> jdbc.queryForList("SELECT SESSION_ID()")))
                        .distinct())
                .hasSize(1);
        store.disconnect();
    }

    @Test
    @Slow
    void storeWorksUnseenWhileTheLoggedPoolIsExhausted() throws SQLException {
        String url = PostgresqlServer.shared().createDatabase();
        HikariDataSource pool = stores.pool(url);
        pool.setMaximumPoolSize(1);
        pool.setConnectionTimeout(5_000);
        List<QueryInfo> logged = new CopyOnWriteArrayList<>();
        DataSource proxy = ProxyDataSourceBuilder.create(pool)
                .afterQuery((execution, queries) -> logged.addAll(queries))
                .build();

        try (Connection report = proxy.getConnection()) {
            WorkerStore store = stores.store(proxy);
            store.instanceTable().register("shop", "42".repeat(32));
            save(stores.opened(proxy), "Ada");

            assertThat(store.keys().find("sites", "Ada", "payment", 1)).isEmpty();
            assertThat(report.isClosed()).isFalse();
        }

        assertThat(names(url, "dispatch_workers")).containsExactly("Ada");
        assertThat(logged).isEmpty();
    }

    @Test
    void storeUsesTheSchemaThatALifecycleListenerChooses() {
        HikariDataSource pool = stores.pool("jdbc:h2:mem:chosen");
        JdbcTemplate sql = new JdbcTemplate(pool);
        sql.execute("CREATE SCHEMA shop");
        var chooser = new JdbcLifecycleEventListenerAdapter() {
            @Override
            public void beforeQuery(ExecutionInfo execution, List<QueryInfo> queries) {
                try {
                    execution.getStatement().getConnection().setSchema("SHOP");
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
        };
        DataSource proxy = ProxyDataSourceBuilder.create(pool)
                .listener(new JdbcLifecycleEventExecutionListener(chooser))
                .build();

        save(stores.opened(proxy), "Ada");

        assertThat(sql.queryForList("SELECT name FROM shop.dispatch_workers", String.class))
                .containsExactly("Ada");
    }
}
