package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.background.Meters;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.testing.TestSettings;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Driver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.function.BiFunction;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.util.ClassUtils;

/** The store on a class path without Flyway, without a pool, and with one driver at most. */
@Slow
class DriverTests {
    @TempDir
    Path folder = Path.of("");

    /** Opens a store, and returns its refusal or what it has. Runs in a class loader of its own. */
    public static final class Application implements BiFunction<String, String, String> {
        @Override
        public String apply(String setting, String url) {
            StaticListableBeanFactory beans = new StaticListableBeanFactory();
            boolean isOwn = setting.endsWith("=application");
            if (isOwn) {
                String driver = url.startsWith("jdbc:sqlite") ? "org.sqlite.JDBC" : "org.postgresql.Driver";
                beans.addBean(
                        "database",
                        new SimpleDriverDataSource(
                                (Driver) BeanUtils.instantiateClass(ClassUtils.resolveClassName(
                                        driver, getClass().getClassLoader())),
                                url,
                                PostgresqlServer.USER,
                                PostgresqlServer.PASSWORD));
            }
            DispatchProperties settings = TestSettings.of(
                    isOwn ? "dispatch.store.type=none" : setting,
                    "dispatch.store.file=" + url.replace("jdbc:sqlite:", ""),
                    "dispatch.store.username=" + PostgresqlServer.USER,
                    "dispatch.store.password=" + PostgresqlServer.PASSWORD);
            try {
                WorkerStore.open(settings, Map.of(), isOwn ? beans : null, null, new TaskFailures(Meters.NONE))
                        .orElseThrow()
                        .stop();
                return "opened";
            } catch (StartRefusedException e) {
                return String.valueOf(e.getMessage());
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static String openWithout(String driver, String setting, String url) throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path jar = Path.of(entry);
            if (!String.valueOf(jar.getFileName()).matches("(flyway|HikariCP|" + driver + ").*")) {
                jars.add(jar.toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            ClassLoader before = ClassUtils.overrideThreadContextClassLoader(loader);
            try {
                return ((BiFunction<String, String, String>)
                                BeanUtils.instantiateClass(loader.loadClass(Application.class.getName())))
                        .apply(setting, url);
            } finally {
                ClassUtils.overrideThreadContextClassLoader(before);
            }
        }
    }

    @ParameterizedTest
    @DatabaseSource({
        "SQLITE | dispatch.store.type=sqlite",
        "SQLITE | dispatch.store.type=application",
        "POSTGRESQL | dispatch.store.url=%s",
        "POSTGRESQL | dispatch.store.type=application"
    })
    void ownDriverIsEnoughAndNoSystemPropertyChanges(TestDatabase database, String setting) throws Exception {
        String url = database.create(folder);
        String zone = TimeZone.getDefault().getID();
        Map<Object, Object> before = Map.copyOf(System.getProperties());

        assertThat(openWithout(database == TestDatabase.SQLITE ? "postgresql" : "sqlite", setting.formatted(url), url))
                .isEqualTo("opened");

        assertThat(System.getProperties()).isEqualTo(before).doesNotContainKey("org.sqlite.tmpdir");
        assertThat(TimeZone.getDefault().getID()).isEqualTo(zone);
        assertThat(new JdbcTemplate(new DriverManagerDataSource(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD))
                        .queryForList("SELECT name FROM dispatch_workers"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "sqlite, dispatch.store.type=sqlite, org.xerial:sqlite-jdbc",
        "postgresql, dispatch.store.url=jdbc:postgresql:shop, org.postgresql:postgresql"
    })
    void missingDriverIsNamed(String driver, String setting, String dependency) throws Exception {
        assertThat(openWithout(driver, setting, folder.resolve("workers.db").toString()))
                .endsWith(" needs a JDBC driver; add the dependency " + dependency);
        assertThat(folder).isEmptyDirectory();
    }
}
