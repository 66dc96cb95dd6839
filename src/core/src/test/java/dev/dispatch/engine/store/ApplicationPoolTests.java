package dev.dispatch.engine.store;

import static dev.dispatch.engine.store.TestDatabase.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.testing.PostgresqlServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The store takes its connections from the pool of an application, whatever its settings are. */
class ApplicationPoolTests {
    @TempDir
    Path folder = Path.of("");

    private static void save(WorkerTable table) {
        table.save(Map.of(new RosterId("sites", 5), List.of(WorkerTableTests.worker("Ada", 1, "{}", null, 0))));
    }

    private static void openAndSave(DataSource source) {
        WorkerTable table = new WorkerTable(new ApplicationDatabase(source), "shop");
        table.open();
        save(table);
        assertThat(table.kinds()).containsExactly("sites");
        TestDatabase.close(table);
    }

    private static List<String> names(String url, String table) {
        return new JdbcTemplate(connect(url)).queryForList("SELECT name FROM " + table, String.class);
    }

    @ParameterizedTest
    @CsvSource({"SQLITE, false", "SQLITE, true", "POSTGRESQL, false", "POSTGRESQL, true"})
    void oneConnectionWithoutAutoCommitIsEnough(TestDatabase database, boolean isLazy) {
        String url = database.create(folder);
        try (HikariDataSource pool = ItemApplication.pool(url)) {
            pool.setAutoCommit(false);
            pool.setMaximumPoolSize(1);

            openAndSave(isLazy ? new LazyConnectionDataSourceProxy(pool) : pool);

            assertThat(names(url, "dispatch_workers")).containsExactly("Ada");
        }
    }

    /** Unlike HikariCP, some pools reset nothing. */
    @ParameterizedTest
    @EnumSource
    void connectionGoesBackAsItCame(TestDatabase database) throws SQLException {
        try (Connection connection = connect(database.create(folder)).getConnection()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            connection.setAutoCommit(false);

            openAndSave(new SingleConnectionDataSource(connection, true));

            assertThat(connection.getAutoCommit()).isFalse();
            assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
        }
    }

    @Test
    void tablesAreInTheSchemaOfThePoolAndPostgresqlWarnsOfNothing() {
        String url = PostgresqlServer.shared().createDatabase();
        PostgresqlServer.execute(url, "CREATE SCHEMA shop");
        int logged = PostgresqlServer.shared().log().length();
        try (HikariDataSource pool = ItemApplication.pool(url)) {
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
    void saveWaitsForAnotherOneAlsoIfThePoolIsSerializable() throws SQLException {
        String url = PostgresqlServer.shared().createDatabase();
        try (HikariDataSource pool = ItemApplication.pool(url);
                Connection other = connect(url).getConnection();
                Statement update = other.createStatement()) {
            pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            pool.setMaximumPoolSize(2);
            openAndSave(pool);
            other.setAutoCommit(false);
            update.execute("UPDATE dispatch_workers SET took_millis = 1");

            CompletableFuture<Void> saved = CompletableFuture.runAsync(
                    () -> save(new WorkerTable(pool, Dialect.POSTGRESQL, "the store", "shop")),
                    new SimpleAsyncTaskExecutor());
            await().until(() -> !new JdbcTemplate(pool)
                    .queryForList("SELECT pid FROM pg_locks WHERE NOT granted")
                    .isEmpty());
            other.commit();

            saved.join();
        }
    }

    @ParameterizedTest
    @EnumSource
    void instancesCreateTheTablesAtTheSameTime(TestDatabase database) {
        String url = database.create(folder);
        Runnable start = () -> openAndSave(connect(url));

        Stream.generate(() -> CompletableFuture.runAsync(start, new SimpleAsyncTaskExecutor()))
                .limit(3)
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(names(url, "dispatch_cluster")).containsExactly("shop");
        if (database == TestDatabase.POSTGRESQL || database == TestDatabase.SQLITE) {
            assertThat(new JdbcTemplate(connect(url))
                            .queryForList("SELECT version FROM dispatch_history", String.class))
                    .containsExactly("1", "2");
        }
    }
}
