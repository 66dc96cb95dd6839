package dev.dispatch.engine.store.tables;

import static dev.dispatch.fixtures.TestDatabase.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.dispatch.engine.background.Meters;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.query.Paging;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.outbox.PendingRow;
import dev.dispatch.engine.store.outbox.table.OutboxRows;
import dev.dispatch.engine.store.outbox.writer.CallerContext;
import dev.dispatch.engine.store.outbox.writer.OutboxInserter;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.testing.TestSettings;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.UserCredentialsDataSourceAdapter;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The store works with the pool of an application, whatever its settings are. */
@ExtendWith(OutputCaptureExtension.class)
class ApplicationPoolTests {

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(ApplicationDatabase.class);

    @TempDir
    Path folder = Path.of("");

    private static void save(WorkerTable table) {
        OpenStores.save(table, "Ada");
    }

    private static void openAndSave(DataSource source) {
        WorkerTable table = OpenStores.newTable(new ApplicationDatabase(source));
        table.open();
        save(table);
        assertThat(new WorkerQueries(table.database()).kinds()).containsExactly("sites");
        table.database().disconnect();
    }

    private static List<String> names(String url, String table) {
        return new JdbcTemplate(connect(url)).queryForList("SELECT name FROM " + table, String.class);
    }

    @ParameterizedTest
    @DatabaseSource({
        "SQLITE | false",
        "SQLITE | true",
        "POSTGRESQL | false",
        "POSTGRESQL | true",
        "MYSQL | false",
        "H2 | false"
    })
    void oneConnectionWithoutAutoCommitIsEnough(TestDatabase database, boolean isLazy) {
        String url = database.create(folder);
        HikariDataSource pool = dispatch.pool(url);
        pool.setAutoCommit(false);
        pool.setMaximumPoolSize(1);

        openAndSave(isLazy ? new LazyConnectionDataSourceProxy(pool) : pool);

        assertThat(names(url, "dispatch_workers")).containsExactly("Ada");
    }

    /** Unlike HikariCP, some pools reset nothing. */
    @ParameterizedTest
    @DatabaseSource
    void connectionGoesBackAsItCame(TestDatabase database) throws SQLException {
        try (Connection connection = connect(database.create(folder)).getConnection()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            connection.setAutoCommit(false);

            JdbcTemplate session = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            boolean isMysql = database == TestDatabase.MYSQL || database == TestDatabase.MARIADB;
            if (isMysql) {
                session.execute("SET wait_timeout = 777, innodb_lock_wait_timeout = 77, lock_wait_timeout = 7");
            }
            openAndSave(new SingleConnectionDataSource(connection, true));
            if (isMysql) {
                assertThat(session.queryForObject(
                                "SELECT concat_ws(' ', @@wait_timeout, @@innodb_lock_wait_timeout, @@lock_wait_timeout)",
                                String.class))
                        .isEqualTo("777 77 7");
            }
            assertThat(connection.getNetworkTimeout()).isZero();

            assertThat(connection.getAutoCommit()).isFalse();
            assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
        }
    }

    @Test
    @Slow
    void tablesAreInTheSchemaOfThePoolAndPostgresqlWarnsOfNothing() {
        String url = PostgresqlServer.shared().createDatabase();
        PostgresqlServer.execute(url, "CREATE SCHEMA shop");
        int logged = PostgresqlServer.shared().log().length();
        try (HikariDataSource pool = dispatch.pool(url)) {
            pool.setAutoCommit(false);
            pool.setMaximumPoolSize(1);
            pool.setSchema("shop");

            openAndSave(pool);

            assertThat(new JdbcTemplate(pool).queryForObject("SHOW search_path", String.class))
                    .isEqualTo("shop");
        }
        assertThat(names(url, "shop.dispatch_workers")).containsExactly("Ada");
        assertThat(PostgresqlServer.shared().log().substring(logged)).doesNotContain("WARNING");
    }

    @Test
    @Slow
    void ownConnectionFollowsTheConfigurationOfThePool() {
        String url = PostgresqlServer.shared().createDatabase();
        PostgresqlServer.execute(url, "CREATE SCHEMA shop; CREATE USER rotating SUPERUSER PASSWORD 'first'");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSourceClassName(PGSimpleDataSource.class.getName());
            pool.addDataSourceProperty("url", url);
            pool.setUsername("rotating");
            pool.setPassword("first");
            pool.setConnectionInitSql("SET search_path = shop");
            WorkerTable table = OpenStores.newTable(new ApplicationDatabase(new TransactionAwareDataSourceProxy(pool)));
            table.open();

            PostgresqlServer.execute(url, "ALTER USER rotating PASSWORD 'second'");
            table.database().disconnect();
            assertThatThrownBy(() -> save(table))
                    .hasMessageContaining("password authentication failed")
                    .hasMessageNotContaining("dispatch.store");
            pool.getHikariConfigMXBean().setPassword("second");
            save(table);

            PostgresqlServer.execute(url, "ALTER USER rotating PASSWORD 'third'");
            pool.setCredentialsProvider(() -> Credentials.of("rotating", "third"));
            save(table);

            assertThat(pool.getHikariPoolMXBean())
                    .as("the pool was never started")
                    .isNull();
        }
        assertThat(names(url, "shop.dispatch_workers")).containsExactly("Ada");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Slow
    void lookupOfEndsConnectsBesideThePoolAndDisconnects(boolean isApplication) {
        String url = PostgresqlServer.shared().createDatabase();
        JdbcTemplate sql = new JdbcTemplate(connect(url));
        String sessions =
                "SELECT pid, query FROM pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()";
        HikariDataSource pool = dispatch.pool(url);
        WorkerStore store = WorkerStore.open(
                        isApplication
                                ? TestSettings.of()
                                : TestSettings.of(
                                        "dispatch.store.url=" + url,
                                        "dispatch.store.username=" + PostgresqlServer.USER,
                                        "dispatch.store.password=" + PostgresqlServer.PASSWORD),
                        Map.of(),
                        isApplication ? new StaticListableBeanFactory(Map.of("pool", pool)) : null,
                        null,
                        new TaskFailures(Meters.NONE))
                .orElseThrow();
        List<Map<String, Object>> before = sql.queryForList(sessions);

        assertThat(store.reader()
                        .listEnded("sites", Selection.ALL, 0, new Paging(0, 10))
                        .total())
                .isZero();

        await().untilAsserted(
                        () -> assertThat(sql.queryForList(sessions)).hasSize(1).isSubsetOf(before));
        store.close();
    }

    @Test
    void lookupOfEndsDoesNotJoinTheTransactionOfItsCaller() {
        DataSource database = connect(TestDatabase.H2.create(folder));
        WorkerTable table =
                OpenStores.newTable(new ApplicationDatabase(new TransactionAwareDataSourceProxy(database) {}));
        table.open();
        StoreReader reader = new StoreReader(table.database(), table.database());
        save(table);

        new TransactionTemplate(new DataSourceTransactionManager(database)).executeWithoutResult(transaction -> {
            new JdbcTemplate(database).update("UPDATE dispatch_workers SET ended_at = 1");

            assertThat(reader.findEnded("sites", 5, "Ada", 0)).isEmpty();
        });
        assertThat(reader.findEnded("sites", 5, "Ada", 0)).isPresent();
    }

    @Test
    @Slow
    void proxyThatChoosesTheSchemaIsNotBypassed() {
        String url = PostgresqlServer.shared().createDatabase();
        PostgresqlServer.execute(url, "CREATE SCHEMA shop");
        try (HikariDataSource pool = dispatch.pool(url)) {
            UserCredentialsDataSourceAdapter adapter = new UserCredentialsDataSourceAdapter();
            adapter.setTargetDataSource(pool);
            adapter.setSchema("shop");
            openAndSave(new LazyConnectionDataSourceProxy(adapter));
        }
        assertThat(names(url, "shop.dispatch_workers")).containsExactly("Ada");
    }

    @Test
    @Slow
    void subclassThatChoosesTheSchemaIsNotBypassed() {
        String url = PostgresqlServer.shared().createDatabase();
        PostgresqlServer.execute(url, "CREATE SCHEMA shop");
        try (HikariDataSource pool = new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setSchema("shop");
                return connection;
            }
        }) {
            dispatch.pool(url).copyStateTo(pool);
            openAndSave(pool);
        }

        assertThat(names(url, "shop.dispatch_workers")).containsExactly("Ada");
    }

    @Test
    void changeAfterACommitNeedsNoSecondConnection() {
        HikariDataSource pool = dispatch.pool(TestDatabase.SQLITE.create(folder));
        pool.setMaximumPoolSize(1);
        pool.setAutoCommit(false);
        WorkerTable table = OpenStores.newTable(new ApplicationDatabase(pool));
        table.open();
        OutboxInserter outbox = new OutboxInserter(table.database(), pool);
        ShardId sites = new ShardId("sites", 5);
        OutboxRow row = new OutboxRow(0, sites, OutboxRow.Operation.RUN, 1, "Ada", null, null);

        new TransactionTemplate(new JdbcTransactionManager(pool)).executeWithoutResult(status -> {
            outbox.add(row);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int outcome) {
                    outbox.addBehindOthers(row, CallerContext.LISTENER, true);
                }
            });
        });

        assertThat(OutboxRows.of(table.database(), sites)).first().matches(PendingRow::isFollowed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:h2:mem:", "jdbc:h2:mem:shop", "jdbc:sqlite::memory:"})
    void databaseInMemoryIsThatOfThePool(String url) {
        HikariDataSource pool = dispatch.pool(url);
        pool.setMaximumPoolSize(1);
        JdbcTemplate sql = new JdbcTemplate(pool);
        sql.execute("CREATE TABLE invoices (id INTEGER)");
        openAndSave(pool);
        assertThat(sql.queryForList("SELECT name FROM dispatch_workers", String.class))
                .containsExactly("Ada");
    }

    @Test
    void storeThatWaitsForAPoolNamesIt(CapturedOutput output) throws SQLException {
        try (HikariDataSource pool = dispatch.pool(TestDatabase.SQLITE.create(folder))) {
            pool.setPoolName("orders");
            pool.setMaximumPoolSize(1);
            pool.setConnectionTimeout(1_100);
            WorkerTable table = OpenStores.newTable(new ApplicationDatabase(pool));
            table.open();
            try (Connection taken = pool.getConnection()) {
                assertThatThrownBy(() -> save(table))
                        .isInstanceOfSatisfying(
                                StoreException.class,
                                failure -> assertThat(failure.isPermanent()).isFalse());
                assertThat(taken.isClosed()).isFalse();
            }
            save(table);
        }
        assertThat(output)
                .containsOnlyOnce(" ms for a connection of the pool orders (com.zaxxer.hikari.HikariDataSource)");
    }

    /** A pool that is not HikariCP's lends its connection. */
    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL", "MYSQL", "MARIADB"})
    void borrowedConnectionToAFrozenServerTimesOut(TestDatabase database) throws SQLException {
        String url = database.create(folder);
        openAndSave(connect(url));
        try (Connection connection = connect(url).getConnection()) {
            WorkerTable table = OpenStores.newTable(
                    new ApplicationDatabase(new SingleConnectionDataSource(connection, true), Duration.ofSeconds(1)));
            database.freeze();
            try {
                assertThatThrownBy(() -> save(table)).isInstanceOf(StoreException.class);
            } finally {
                database.start();
            }
        }
    }

    @Test
    @Slow
    void saveWaitsForAnotherOneAlsoIfThePoolIsSerializable() throws SQLException {
        String url = PostgresqlServer.shared().createDatabase();
        HikariDataSource pool = dispatch.pool(url);
        try (Connection other = connect(url).getConnection();
                Statement update = other.createStatement()) {
            pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            pool.setMaximumPoolSize(2);
            openAndSave(pool);
            other.setAutoCommit(false);
            update.execute("UPDATE dispatch_workers SET took_millis = 1");

            CompletableFuture<Void> saved = CompletableFuture.runAsync(
                    () -> openAndSave(new DelegatingDataSource(pool) {}), new SimpleAsyncTaskExecutor());
            await().until(() -> !new JdbcTemplate(pool)
                    .queryForList("SELECT pid FROM pg_locks WHERE NOT granted")
                    .isEmpty());
            other.commit();

            saved.join();
        }
    }

    @ParameterizedTest
    @DatabaseSource
    void instancesCreateTheTablesAtTheSameTime(TestDatabase database) {
        String url = database.create(folder);
        Runnable start =
                () -> OpenStores.newTable(new ApplicationDatabase(connect(url))).open();

        Stream.generate(() -> CompletableFuture.runAsync(start, new SimpleAsyncTaskExecutor()))
                .limit(3)
                .toList()
                .forEach(CompletableFuture::join);

        openAndSave(connect(url));
        assertThat(names(url, "dispatch_cluster")).isEmpty();
        if (database == TestDatabase.POSTGRESQL || database == TestDatabase.SQLITE) {
            assertThat(new JdbcTemplate(connect(url))
                            .queryForList("SELECT version FROM dispatch_history", String.class))
                    .containsExactly("1", "2", "3", "4");
        }
    }
}
