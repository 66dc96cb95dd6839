package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.save;
import static dev.dispatch.fixtures.TestDatabase.connect;
import static dev.dispatch.fixtures.TestDatabase.names;
import static dev.dispatch.fixtures.TestDatabase.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.shard.Selections;
import dev.dispatch.engine.shard.query.Paging;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.outbox.writer.CallerContext;
import dev.dispatch.engine.store.outbox.writer.OutboxInserter;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.engine.store.sql.pool.EmbeddedDatabaseCheck;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The start warns of settings of H2 and SQLite that harm the application, and the remedies work. */
@ExtendWith(OutputCaptureExtension.class)
class EmbeddedDatabaseTests {
    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(EmbeddedDatabaseCheck.class);

    @TempDir
    Path folder = Path.of("");

    @ParameterizedTest
    @CsvSource({
        "jdbc:h2:%s, jdbc:h2:async:",
        "jdbc:h2:file:%s, jdbc:h2:async:",
        "jdbc:sqlite:%s, transaction_mode=IMMEDIATE"
    })
    void startWarnsOnceWithTheRemedy(String url, String remedy, CapturedOutput output) {
        stores.store(stores.pool(url.formatted(folder.resolve("shop"))))
                .instanceTable()
                .read();

        assertThat(output).containsOnlyOnce(remedy);
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc:h2:async:%s, 2",
        "jdbc:h2:file:async:%s, 2",
        "jdbc:h2:mem:%s, 2",
        "jdbc:sqlite:%s?transaction_mode=IMMEDIATE, 2",
        "jdbc:sqlite:%s, 1",
        "jdbc:sqlite::memory:, 1"
    })
    void safeSettingsGetNoWarning(String url, int poolSize, CapturedOutput output) {
        HikariDataSource pool = stores.pool(url.formatted(folder.resolve("shop")));
        pool.setMaximumPoolSize(poolSize);

        stores.store(pool);

        assertThat(output).doesNotContain(ApplicationDatabase.PLACE);
    }

    @Test
    void asyncFileOfH2SurvivesAnInterruptedRead() {
        String url = "jdbc:h2:async:" + folder.resolve("shop");
        sql(url).execute("CREATE TABLE invoices AS SELECT SPACE(100) AS text FROM SYSTEM_RANGE(1, 5000)");
        WorkerTable table = stores.opened(stores.pool(url));

        sql(url).execute((Statement turn) -> {
            Thread.currentThread().interrupt();
            try {
                return turn.execute("SELECT max(text) FROM invoices");
            } finally {
                Thread.interrupted();
            }
        });
        save(table, "Ada");
        table.database().disconnect();

        assertThat(names(url, "dispatch_workers")).containsExactly("Ada");
    }

    @Test
    void immediateTransactionOfSqliteWritesAfterReadingWhileTheStoreWaits() {
        String url = TestDatabase.SQLITE.create(folder) + "?transaction_mode=IMMEDIATE&busy_timeout=10";
        DataSource pool = connect(url);
        WorkerTable table = stores.opened(pool);
        JdbcTemplate application = new JdbcTemplate(pool);
        application.execute("CREATE TABLE invoices (name TEXT)");

        new TransactionTemplate(new JdbcTransactionManager(pool)).executeWithoutResult(status -> {
            application.queryForList("SELECT name FROM invoices");
            assertThatThrownBy(() -> save(table, "Ada")).hasMessageContaining("is locked");
            application.update("INSERT INTO invoices VALUES ('first')");
        });

        save(table, "Ada");
        assertThat(names(url, "invoices")).containsExactly("first");
    }

    /** Creates the tables as the migrations of a user do, and opens a store that may run no scripts. */
    private WorkerStore openMigrated(TestDatabase database, String url) throws IOException {
        Resource[] scripts =
                new PathMatchingResourcePatternResolver().getResources("classpath:" + database.scripts + "/*.sql");
        Arrays.sort(scripts, Comparator.comparing(Resource::getDescription));
        DataSource pool = stores.pool(url);
        new ResourceDatabasePopulator(scripts).execute(pool);
        return stores.store(
                TestSettings.of("dispatch.store.initialize-schema=false"),
                new StaticListableBeanFactory(Map.of("pool", pool)));
    }

    @Test
    void migratedSqliteWithoutWalGetsOneWarning(CapturedOutput output) throws IOException {
        openMigrated(TestDatabase.SQLITE, TestDatabase.SQLITE.create(folder))
                .instanceTable()
                .read();

        assertThat(output).containsOnlyOnce("journal_mode=WAL");
    }

    @Test
    void migratedSqliteWithTheRecommendedUrlIsReadDuringAnExport(CapturedOutput output) throws IOException {
        String url = TestDatabase.SQLITE.createAsRecommended(folder);
        InstanceTable instances = openMigrated(TestDatabase.SQLITE, url).instanceTable();
        instances.register("shop", "42");

        sql(url).query("SELECT name FROM dispatch_cluster", export -> {
            instances.register("office", "43");
            assertThat(instances.read().clusters()).containsKey("office");
        });

        assertThat(output).doesNotContain(ApplicationDatabase.PLACE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TRUNCATE", "DELETE", "PERSIST", "MEMORY", "OFF"})
    void journalModeOfTheUrlStaysAndGetsOneWarning(String mode, CapturedOutput output) {
        String url = TestDatabase.SQLITE.create(folder) + "?journal_mode=" + mode;

        stores.store(stores.pool(url)).instanceTable().register("shop", "42");

        assertThat(names(url, "dispatch_cluster")).containsExactly("shop");
        assertThat(output).containsOnlyOnce("journal_mode=WAL");
    }

    @Test
    void journalModeOfThePoolStays() {
        HikariDataSource pool = stores.pool(TestDatabase.SQLITE.create(folder));
        pool.setConnectionInitSql("PRAGMA journal_mode=TRUNCATE");

        assertThat(stores.store(pool).instanceTable().read().clusters()).isEmpty();
    }

    @Test
    void storeKeepsTheBusyTimeoutThatThePoolSets() {
        HikariDataSource pool = stores.pool(TestDatabase.SQLITE.create(folder));
        pool.setConnectionInitSql("PRAGMA busy_timeout=30000");

        List<Integer> timeout =
                stores.opened(pool).database().query(jdbc -> jdbc.queryForList("PRAGMA busy_timeout", Integer.class));

        assertThat(timeout).containsExactly(30_000);
    }

    /** In Turkish, the lower case of "I" is not "i". */
    @Test
    void h2FindsItsTablesAndNamesInATurkishLocale() throws IOException {
        String url = TestDatabase.H2.create(folder);
        Locale original = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("tr"));
        try {
            StoreReader reader = openMigrated(TestDatabase.H2, url).reader();
            save(stores.opened(connect(url)), "INVOICE 1", "invoice 2");
            sql(url).update("UPDATE dispatch_workers SET ended_at = 1");

            assertThat(reader.listEnded("sites", Selections.containing("Invoice"), 0, new Paging(0, 10))
                            .total())
                    .isEqualTo(2);
        } finally {
            Locale.setDefault(original);
        }
    }

    /** A plain call would wait for the store, and the store for the lock. */
    @ParameterizedTest
    @CsvSource({"IMMEDIATE, true", "EXCLUSIVE, true", "DEFERRED, false"})
    void listenerOfSqliteUsesTheEmptyOutboxOnlyIfItHoldsTheLock(String mode, boolean holdsLock) {
        DataSource pool = stores.pool(TestDatabase.SQLITE.create(folder) + "?transaction_mode=" + mode);

        assertThat(listenerWritesRow(
                        pool, new OutboxInserter(stores.opened(pool).database(), pool)))
                .isEqualTo(holdsLock);
    }

    @Test
    void listenerOfAnotherDatabaseCommitsNoOpenTransactionOfSqlite() {
        DataSource pool = stores.pool(TestDatabase.SQLITE.createAsRecommended(folder));
        OutboxInserter outbox = new OutboxInserter(stores.opened(pool).database(), pool);

        new TransactionTemplate(new JdbcTransactionManager(pool))
                .executeWithoutResult(outer -> assertThat(listenerWritesRow(connect("jdbc:h2:mem:"), outbox))
                        .isFalse());
    }

    /** Whether a message after a transaction on this data source goes into the outbox. */
    private static boolean listenerWritesRow(DataSource source, OutboxInserter outbox) {
        OutboxRow row = TestMail.send(OpenStores.SITES, TestMail.message("Ada", 1));
        List<Boolean> results = new ArrayList<>();
        new TransactionTemplate(new JdbcTransactionManager(source))
                .executeWithoutResult(status ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCompletion(int outcome) {
                                results.add(outbox.addBehindOthers(row, CallerContext.LISTENER, true));
                            }
                        }));
        assertThat(results).hasSize(1);
        return results.get(0);
    }
}
