package dev.dispatch.engine.store.tables;

import static dev.dispatch.fixtures.TestDatabase.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.PostgresqlServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.support.JdbcUtils;

/** A server that has no connection left is away, so a start waits for it. */
@ExtendWith(OutputCaptureExtension.class)
class FullServerTests {
    /** More than the test servers allow. */
    private static final int MAX_CONNECTIONS = 300;

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    private final List<Connection> taken = new ArrayList<>();

    @AfterEach
    void release() {
        taken.forEach(JdbcUtils::closeConnection);
        taken.clear();
    }

    /** Connects until the server refuses. */
    private void takeAll(String url, String user) {
        while (taken.size() < MAX_CONNECTIONS) {
            try {
                taken.add(DriverManager.getConnection(url, user, PostgresqlServer.PASSWORD));
            } catch (SQLException full) {
                return;
            }
        }
        throw new AssertionError("The server has no limit");
    }

    /** A pool for a new user, who may have so many connections, and has used them all. */
    private HikariDataSource poolAtItsLimit(String url, int connections) {
        String user = "clerk" + System.nanoTime();
        sql(url).execute("CREATE USER %s IDENTIFIED BY '%s' WITH MAX_USER_CONNECTIONS %d"
                .formatted(user, PostgresqlServer.PASSWORD, connections));
        sql(url).execute("GRANT ALL ON * TO " + user);
        takeAll(url, user);
        HikariDataSource pool = stores.pool(url);
        pool.setUsername(user);
        return pool;
    }

    /** The test user is an administrator, and so also takes the connection that the server reserves for one. */
    @ParameterizedTest
    @DatabaseSource({"MYSQL | jdbc:mysql", "MYSQL | jdbc:mariadb", "MARIADB | jdbc:mariadb", "MARIADB | jdbc:mysql"})
    void fullServerIsAnOutage(TestDatabase database, String driver) {
        String url = database.create(Path.of("")).replaceFirst("jdbc:\\w+", driver);

        await().untilAsserted(() -> {
            takeAll(url, PostgresqlServer.USER); // again, because a connection of an earlier test may end late
            assertThat(stores.store(stores.pool(url)).status().failure()).contains("Too many connections");
        });
    }

    @ParameterizedTest
    @DatabaseSource({"MYSQL | jdbc:mysql", "MYSQL | jdbc:mariadb", "MARIADB | jdbc:mariadb", "MARIADB | jdbc:mysql"})
    void limitOfAUserIsAnOutage(TestDatabase database, String driver) {
        HikariDataSource pool = poolAtItsLimit(database.create(Path.of("")).replaceFirst("jdbc:\\w+", driver), 1);

        assertThat(stores.store(pool).status().failure()).contains("max_user_connections");
    }

    @ParameterizedTest
    @DatabaseSource({"MARIADB"})
    @Nightly
    void startSaysWhyItWaitsAndGoesOn(TestDatabase database, CapturedOutput log) {
        HikariDataSource pool = poolAtItsLimit(database.create(Path.of("")), 10);

        CompletableFuture<Void> startAndStop = new SimpleAsyncTaskExecutor()
                .submitCompletable(() -> ItemApplication.in(stores)
                        .storingIn(pool)
                        .run("--dispatch.cluster.tls=true", "--logging.level.dev.dispatch.engine.store=warn")
                        .close());

        await().untilAsserted(() -> assertThat(log).containsPattern("max_user_connections.*; the start waits for it"));
        release();
        assertThat(startAndStop).succeedsWithin(PatientWaits.LIMIT);
    }
}
