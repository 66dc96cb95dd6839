package dev.dispatch.engine.store;

import static dev.dispatch.engine.store.TestDatabase.connect;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.grid.cluster.Meters;
import dev.dispatch.grid.cluster.TaskFailures;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.sql.ApplicationDatabase;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.TestSettings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/** Opens pools, tables and stores, and closes them after each test. */
final class OpenStores implements AfterEachCallback {
    static final RosterId SITES = new RosterId("sites", 5);

    private final Deque<Runnable> cleanUps = new ArrayDeque<>();

    @Override
    public void afterEach(ExtensionContext context) {
        cleanUps.forEach(Runnable::run);
    }

    HikariDataSource pool(String url) {
        HikariDataSource pool = ItemApplication.pool(url);
        cleanUps.push(pool::close);
        return pool;
    }

    WorkerTable table(ApplicationDatabase database) {
        WorkerTable table = TestDatabase.table(database);
        cleanUps.push(() -> table.database().disconnect());
        return table;
    }

    WorkerTable opened(DataSource pool) {
        WorkerTable table = table(new ApplicationDatabase(pool));
        table.open();
        return table;
    }

    /** The store of {@code dispatch.store.type=application}. */
    WorkerStore store(DataSource pool) {
        return store(TestSettings.of(), new StaticListableBeanFactory(Map.of("pool", pool)));
    }

    /** The store of {@code dispatch.store.url}, without a password. */
    WorkerStore store(String url) {
        return store(
                TestSettings.of("dispatch.store.url=" + url, "dispatch.store.username=" + PostgresqlServer.USER), null);
    }

    WorkerStore store(DispatchProperties settings, @Nullable ListableBeanFactory application) {
        WorkerStore store = WorkerStore.open(settings, application, new TaskFailures(Meters.NONE))
                .orElseThrow();
        cleanUps.push(store::close);
        return store;
    }

    static void save(WorkerTable table, String... names) {
        Checkpoints.save(table, Map.of(SITES, Checkpoints.workers(names)));
    }

    static JdbcTemplate sql(String url) {
        return new JdbcTemplate(connect(url));
    }

    static List<String> names(String url, String table) {
        return sql(url).queryForList("SELECT name FROM " + table + " ORDER BY name", String.class);
    }
}
