package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** To {@code onCommit()}, a reactive transaction looks like no transaction. */
@ExtendWith(OutputCaptureExtension.class)
@Slow
class ReactiveTransactionTests {
    private static final String WARNING = "cannot see a reactive one";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void firstChangeWithoutATransactionWarnsIfOneMayBeReactive(boolean hasManager, CapturedOutput log) {
        DataSource pool = dispatch.pool(PostgresqlServer.shared().createDatabase());
        ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .storingIn(pool)
                .beans(context -> {
                    if (hasManager) { // late and lazy, because its methods need Reactor
                        context.addBeanFactoryPostProcessor(beans ->
                                context.registerBean(ReactiveTransactionManager.class, bean -> bean.setLazyInit(true)));
                    }
                })
                .run("--logging.level.dev.dispatch.worker=warn");
        Workers<Item> items = workers(instance, "items");
        new TransactionTemplate(new JdbcTransactionManager(pool))
                .executeWithoutResult(status -> items.onCommit().run("Ada"));
        assertThat(log).doesNotContain(WARNING);

        items.onCommit().enlist("Bob", new Item("asleep", 0, 0, 0));
        items.onCommit().run("Bob");

        assertThat(items.find("Bob")).isPresent();
        assertThat(log.getAll().lines().filter(line -> line.contains(WARNING))).hasSize(hasManager ? 1 : 0);
    }
}
