package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.ItemApplication.Item;
import dev.dispatch.engine.store.outbox.OutboxBacklog;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.OutboxTable;
import dev.dispatch.grid.sql.ApplicationDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.boot.WebApplicationType;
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

    @ParameterizedTest
    @DatabaseSource
    void rowWaitsWithTheLaterRowsOfItsWorkerAndBlocksNoOther(
            TestDatabase database, @TempDir Path folder, CapturedOutput log) {
        try (HikariDataSource pool = ItemApplication.pool(database.create(folder));
                ConfigurableApplicationContext instance = ItemApplication.on(pool)
                        .web(WebApplicationType.NONE)
                        .run("--logging.level.dev.dispatch.engine=warn", "--logging.level.dev.dispatch.grid=warn")) {
            @SuppressWarnings("unchecked")
            Workers<Item> items = instance.getBean(Workers.class);
            JdbcTemplate sql = new JdbcTemplate(pool);
            WorkerTable table = TestDatabase.table(new ApplicationDatabase(TestDatabase.connect(pool.getJdbcUrl())));

            new TransactionTemplate(new JdbcTransactionManager(pool)).executeWithoutResult(status -> {
                items.onCommit().enlist("Ada", new Item("before", 0, 0, 0));
                items.onCommit().run("Ada");
                IntStream.range(0, OutboxRelay.PAGE)
                        .forEach(each -> items.onCommit().run("Other " + each));
                sql.update("UPDATE dispatch_outbox SET operation = 'FUTURE' WHERE operation = 'RUN'");
                items.onCommit().put("Ada", new Item("after", 0, 0, 0));
                items.onCommit().enlist("Bo", new Item("asleep", 0, 0, 0));
            });

            await().untilAsserted(() -> assertThat(new OutboxTable(table.database()).backlog())
                    .map(OutboxBacklog::rows)
                    .containsExactly(OutboxRelay.PAGE + 2L));
            assertThat(items.find("Bo")).isPresent();
            assertThat(items.find("Ada").orElseThrow().state().shape()).isEqualTo("before");
            assertThat(log.toString()).containsOnlyOnce("operation FUTURE");

            sql.update("UPDATE dispatch_outbox SET operation = 'RUN' WHERE operation = 'FUTURE'");
            await().until(() -> new OutboxTable(table.database()).backlog().isEmpty());
            assertThat(items.find("Ada").orElseThrow().state().shape()).isEqualTo("after");
        }
    }
}
