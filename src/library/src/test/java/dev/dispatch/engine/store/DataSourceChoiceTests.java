package dev.dispatch.engine.store;

import static dev.dispatch.engine.store.TestDatabase.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.ItemApplication.Item;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import dev.dispatch.testing.TestSettings;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Which bean keeps the workers, and how they live beside the application's own migrations. */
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
        assertThatThrownBy(() -> choose("")).hasMessage("dispatch.store.type=application needs a DataSource bean");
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

    /** Flyway refuses a schema that has tables, but not its history. */
    @ParameterizedTest
    @CsvSource({"true, db/none", "false, dispatch/db/workers/h2"})
    void flywayOfTheApplicationRunsFirstOnTheChosenBean(boolean initializes, String scripts, @TempDir Path folder) {
        DataSource other = connect(TestDatabase.H2.create(folder));
        try (HikariDataSource pool = ItemApplication.pool(TestDatabase.H2.create(folder))) {
            Flyway flyway = Flyway.configure()
                    .dataSource(pool)
                    .locations("classpath:" + scripts)
                    .load();
            try (ConfigurableApplicationContext instance = ItemApplication.on(pool)
                    .web(WebApplicationType.NONE)
                    .initializers((GenericApplicationContext context) -> {
                        context.getBeanFactory().registerSingleton("other", other);
                        context.registerBean("migration", InitializingBean.class, () -> flyway::migrate);
                        // As Spring Boot does
                        context.registerBean(
                                JdbcTemplate.class,
                                () -> new JdbcTemplate(pool),
                                bean -> bean.setDependsOn("migration"));
                    })
                    .lazyInitialization(true)
                    .run(
                            "--dispatch.store.data-source=database",
                            "--dispatch.store.initialize-schema=" + initializes)) {
                @SuppressWarnings("unchecked")
                Workers<Item> items = instance.getBean(Workers.class);
                items.enlist("Ada", new Item("asleep", 0, 0, 0));
            }

            assertThat(flyway.migrate().success).as("at the next start").isTrue();
            assertThat(new JdbcTemplate(pool).queryForList("SELECT name FROM dispatch_workers", String.class))
                    .containsExactly("Ada");
        }
    }

    @Test
    void missingTablesRefuseTheStart(@TempDir Path folder) {
        assertThatThrownBy(() -> ItemApplication.on(connect(TestDatabase.H2.create(folder)))
                        .web(WebApplicationType.NONE)
                        .run("--dispatch.store.initialize-schema=false"))
                .rootCause()
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("run dispatch/db/workers/h2/V1__workers.sql");
    }
}
