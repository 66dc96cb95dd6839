package dev.dispatch.engine.store.tables;

import static dev.dispatch.fixtures.TestDatabase.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.testing.Slow;
import dev.dispatch.testing.TestSettings;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

/** Which bean keeps the workers. */
@Slow
class DataSourceChoiceTests {
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

    private DataSource add(String name, boolean isPrimary) {
        DataSource source = connect("jdbc:h2:mem:" + name);
        RootBeanDefinition definition = new RootBeanDefinition(DataSource.class, () -> source);
        definition.setPrimary(isPrimary);
        beans.registerBeanDefinition(name, definition);
        return source;
    }

    private DataSource choose(String name) {
        return DataSourceBeans.choose(
                beans, TestSettings.of("dispatch.store.data-source=" + name).store());
    }

    @Test
    void namedBeanComesBeforeThePrimaryOrOnlyOne() {
        DataSource orders = add("orders", false);
        assertThat(choose("")).isSameAs(orders);
        DataSource reports = add("reports", true);
        assertThat(choose("")).isSameAs(reports);
        assertThat(choose("orders")).isSameAs(orders);
    }

    @Test
    void refusalListsTheBeans() {
        assertThatThrownBy(() -> choose("")).hasMessageStartingWith("The application has no DataSource bean");
        add("orders", false);
        add("reports", false);
        beans.registerSingleton("text", "no database");

        assertThatThrownBy(() -> choose(""))
                .hasMessageEndingWith("set dispatch.store.data-source to one of orders, reports");
        for (String wrong : List.of("order", "text")) {
            assertThatThrownBy(() -> choose(wrong))
                    .hasMessageContainingAll("dispatch.store.data-source=" + wrong, "orders, reports");
        }
    }
}
