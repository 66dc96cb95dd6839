package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** To {@code onCommit()}, a reactive transaction looks like no transaction. */
@Slow
class ReactiveTransactionTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void changeWithoutATransactionIsRefusedIfOneMayBeReactive(boolean hasManager) {
        DataSource pool = dispatch.pool(PostgresqlServer.shared().createDatabase());
        ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .storingIn(pool)
                .beans(context -> {
                    if (hasManager) { // late and lazy, because its methods need Reactor
                        context.addBeanFactoryPostProcessor(beans ->
                                context.registerBean(ReactiveTransactionManager.class, bean -> bean.setLazyInit(true)));
                    }
                })
                .run();
        Workers<Item> items = workers(instance, "items");
        new TransactionTemplate(new JdbcTransactionManager(pool))
                .executeWithoutResult(status -> items.onCommit().run("Ada"));

        Throwable refusal = catchThrowable(() -> items.onCommit().enlist("Bob", new Item("asleep", 0, 0, 0)));

        assertThat(String.valueOf(refusal).contains("cannot follow a reactive one"))
                .isEqualTo(hasManager);
        assertThat(items.find("Bob").isEmpty()).isEqualTo(hasManager);
    }
}
