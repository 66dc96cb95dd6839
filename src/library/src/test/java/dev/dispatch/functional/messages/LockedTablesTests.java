package dev.dispatch.functional.messages;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.functional.messages.BorrowedPoolTests.Accounts;
import dev.dispatch.functional.messages.BorrowedPoolTests.Deposit;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Another program, such as a migration, locks the tables until the store counts as away. */
@Slow
class LockedTablesTests {
    private static final String BLOCKED_LOOKUPS =
            "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock' AND query LIKE '%SELECT digest, kind, name%'";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL | false", "POSTGRESQL | true"})
    void messageWithAKeyHasCreatedItsWorkerWhenTheSendReturns(
            TestDatabase database, boolean borrowsConnections, @TempDir Path folder) throws SQLException {
        HikariDataSource pool = dispatch.pool(database.create(folder));
        ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .storingIn(borrowsConnections ? new DelegatingDataSource(pool) {} : pool)
                .sources(Accounts.class)
                .run("--dispatch.store.acknowledge=prefer-stored");
        try (Connection migration = pool.getConnection();
                Statement statement = migration.createStatement()) {
            Workers<Long> accounts = workers(instance, "accounts");
            accounts.enlist("Ada", 0L);
            migration.setAutoCommit(false);
            statement.execute("LOCK TABLE dispatch_workers, dispatch_keys");

            CompletableFuture<Void> sender = new SimpleAsyncTaskExecutor().submitCompletable(() -> {
                accounts.send("Bob", new Deposit("payment", 100));
                accounts.update("Bob", cents -> cents + 1);
            });
            await().until(() ->
                    !new JdbcTemplate(pool).queryForList(BLOCKED_LOOKUPS).isEmpty());
            accounts.enlist("Cy", 0L); // returns when the store counts as away
            await().during(Duration.ofMillis(300)).until(() -> !sender.isDone());
            migration.commit();

            sender.join();
            await().untilAsserted(() ->
                    assertThat(accounts.find("Bob").map(Status::state)).contains(101L));
        }
    }
}
