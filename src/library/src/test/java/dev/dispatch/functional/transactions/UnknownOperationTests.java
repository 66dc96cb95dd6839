package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.StoreInternals;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.table.OutboxTable;
import dev.dispatch.engine.store.outbox.table.OutboxTable.Backlog;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Rows of the outbox that a newer version has written, as in a rolling deploy. */
@ExtendWith(OutputCaptureExtension.class)
@Slow
class UnknownOperationTests {

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @DatabaseSource
    void rowWaitsWithTheLaterRowsOfItsWorkerAndBlocksNoOther(
            TestDatabase database, @TempDir Path folder, CapturedOutput log) {
        HikariDataSource pool = dispatch.pool(database.create(folder));
        ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .storingIn(pool)
                .run("--logging.level.dev.dispatch.engine=warn", "--logging.level.dev.dispatch.grid=warn");
        Workers<Item> items = workers(instance, "items");
        JdbcTemplate sql = new JdbcTemplate(pool);
        OutboxTable outbox = new OutboxTable(StoreInternals.database(pool.getJdbcUrl()));

        new TransactionTemplate(new JdbcTransactionManager(pool)).executeWithoutResult(status -> {
            items.onCommit().enlist("Ada", new Item("before", 0, 0, 0));
            items.onCommit().run("Ada");
            IntStream.range(0, OutboxRelay.PAGE)
                    .forEach(each -> items.onCommit().run("Other " + each));
            sql.update("UPDATE dispatch_outbox SET operation = 'FUTURE' WHERE operation = 'RUN'");
            items.onCommit().put("Ada", new Item("after", 0, 0, 0));
            items.onCommit().enlist("Bo", new Item("asleep", 0, 0, 0));
        });

        await().untilAsserted(
                        () -> assertThat(outbox.backlog()).map(Backlog::rows).containsExactly(OutboxRelay.PAGE + 2L));
        assertThat(items.find("Bo")).isPresent();
        assertThat(items.find("Ada").orElseThrow().state().shape()).isEqualTo("before");
        assertThat(log.toString()).containsOnlyOnce("operation FUTURE");

        sql.update("UPDATE dispatch_outbox SET operation = 'RUN' WHERE operation = 'FUTURE'");
        await().until(() -> outbox.backlog().isEmpty());
        assertThat(items.find("Ada").orElseThrow().state().shape()).isEqualTo("after");
    }
}
