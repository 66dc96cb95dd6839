package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static dev.dispatch.fixtures.TestDatabase.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** The tables of the store beside the application's own migrations. */
@Slow
class OwnMigrationsTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    /** Flyway refuses a schema that has tables, but not its history. */
    @ParameterizedTest
    @CsvSource({"true, db/none", "false, dispatch/db/workers/h2"})
    void flywayOfTheApplicationRunsFirstOnTheChosenBean(boolean initializes, String scripts, @TempDir Path folder) {
        DataSource other = connect(TestDatabase.H2.create(folder));
        HikariDataSource pool = dispatch.pool(TestDatabase.H2.create(folder));
        Flyway flyway = Flyway.configure()
                .dataSource(pool)
                .locations("classpath:" + scripts)
                .load();
        try (ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .storingIn(pool)
                .singleton("other", other)
                .beans(context -> {
                    context.registerBean("migration", InitializingBean.class, () -> flyway::migrate);
                    // As Spring Boot does
                    context.registerBean(
                            JdbcTemplate.class, () -> new JdbcTemplate(pool), bean -> bean.setDependsOn("migration"));
                })
                .lazyInitialization(true)
                .run("--dispatch.store.data-source=database", "--dispatch.store.initialize-schema=" + initializes)) {
            Workers<Item> items = workers(instance, "items");
            items.enlist("Ada", new Item("asleep", 0, 0, 0));
        }

        assertThat(flyway.migrate().success).as("at the next start").isTrue();
        assertThat(new JdbcTemplate(pool).queryForList("SELECT name FROM dispatch_workers", String.class))
                .containsExactly("Ada");
    }

    @Test
    void missingTablesRefuseTheStart(@TempDir Path folder) {
        assertThatThrownBy(() -> ItemApplication.in(dispatch)
                        .storingIn(connect(TestDatabase.H2.create(folder)))
                        .run("--dispatch.store.initialize-schema=false"))
                .rootCause()
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("run dispatch/db/workers/h2/V1__workers.sql");
    }
}
