package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.StartRefusedException;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.core.JdbcOperations;

/** Finds the database of the application among its beans. */
public final class DataSourceBeans {
    private static final String SETTING = "dispatch.store.data-source";

    private DataSourceBeans() {}

    /**
     * The bean that {@code dispatch.store.data-source} names; else the primary or only one.
     *
     * @throws StartRefusedException if there is no such bean
     */
    public static DataSource choose(ListableBeanFactory application, DispatchProperties.Store settings) {
        String name = settings.dataSource();
        DataSource chosen = name == null
                ? application.getBeanProvider(DataSource.class).getIfUnique()
                : application.containsBean(name) && application.getBean(name) instanceof DataSource named
                        ? named
                        : null;
        if (chosen != null) {
            return chosen;
        }
        String names =
                String.join(", ", BeanFactoryUtils.beanNamesForTypeIncludingAncestors(application, DataSource.class));
        if (names.isEmpty()) {
            throw new StartRefusedException(
                    "The application has no DataSource bean in which Dispatch can keep the workers. Add a database, or "
                            + ApplicationDatabase.OTHER_STORES);
        }
        throw name == null
                ? new StartRefusedException(
                        "The application has several DataSource beans, and Dispatch keeps the workers in one; set %s to one of %s"
                                .formatted(SETTING, names))
                : new InvalidSettingsException(SETTING, name, "must be one of the DataSource beans: " + names);
    }

    /**
     * Makes Flyway, Liquibase and {@code schema.sql} run now, even with lazy initialization. They must come first,
     * because Flyway refuses a schema that already has tables. Asking for the {@code JdbcTemplate} beans is enough,
     * because Spring Boot makes these depend on the migrations.
     */
    public static void awaitMigrations(ListableBeanFactory application) {
        application.getBeansOfType(JdbcOperations.class, false, true);
    }
}
