package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static dev.dispatch.fixtures.TestDatabase.sql;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.store.StoreInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Follows the recipes of {@code docs/library/store.md} while production runs, with the SQL of that page. */
@Slow
class StoreRecipeTests {
    private static final Item ASLEEP = new Item("asleep", 0, 0, 0);

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @TempDir
    Path folder = Path.of("");

    private Workers<Item> start(DataSource database, String... settings) {
        var instance = ItemApplication.in(dispatch)
                .apart()
                .storingIn(database)
                .properties(
                        "dispatch.cluster.name=shop",
                        "dispatch.cluster.discovery=database",
                        "dispatch.bind-address=127.0.0.1",
                        "dispatch.cluster.tls=true",
                        "dispatch.store.acknowledge=stored")
                .run(settings);
        return workers(instance, "items");
    }

    private Workers<Item> start(String url) {
        return start(TestDatabase.connect(url));
    }

    /** The code on the page that begins with these words. */
    private static String documented(String start) throws IOException {
        String page = Files.readString(Path.of("docs/library/store.md"));
        int from = assertThat(page).contains(start).actual().indexOf(start);
        return page.substring(from, page.indexOf('`', from));
    }

    private static List<String> names(Workers<Item> workers) {
        return workers.stream().map(Status::name).sorted().toList();
    }

    @Test
    void copyRunsBesideProductionAndABackupHasTheWorkersOfItsTime() throws IOException {
        String url = TestDatabase.POSTGRESQL.create(folder);
        Workers<Item> production = start(url);
        production.enlist("Ada", ASLEEP);
        String copy = PostgresqlServer.shared().copy(url);

        String backup = PostgresqlServer.shared().copy(url);
        sql(copy).execute(documented("DELETE FROM dispatch_instances"));
        Workers<Item> staging = start(copy);
        staging.enlist("Staged", ASLEEP);
        production.enlist("Bo", ASLEEP);

        assertThat(names(staging)).containsExactly("Ada", "Staged");
        assertThat(names(production)).containsExactly("Ada", "Bo");
        String secret = "SELECT secret FROM dispatch_cluster";
        assertThat(sql(copy).queryForList(secret)).isNotEqualTo(sql(url).queryForList(secret));

        production.terminate("Ada");
        dispatch.closeInstances();

        assertThat(names(start(backup))).containsExactly("Ada");
    }

    @ParameterizedTest
    @ValueSource(strings = {"NULL", "secret"})
    void copyThatListsTheInstancesOfProductionIsRefusedWithTheRemedy(String secret) {
        String url = TestDatabase.POSTGRESQL.create(folder);
        Workers<Item> production = start(url);
        production.enlist("Ada", ASLEEP);
        String copy = PostgresqlServer.shared().copy(url);
        sql(copy).execute("UPDATE dispatch_cluster SET secret = " + secret);
        Function<String, Long> heartbeat = each ->
                Objects.requireNonNull(sql(each).queryForObject("SELECT seen_at FROM dispatch_instances", Long.class));
        await().until(() -> heartbeat.apply(url) > heartbeat.apply(copy) + 1_500);

        Throwable refusal = assertThatThrownBy(() -> start(copy)).actual();

        await().ignoreException(WorkersUnavailableException.class).untilAsserted(() -> production.enlist("Bo", ASLEEP));
        assertThat(names(production)).containsExactly("Ada", "Bo");
        assertThat(NestedExceptionUtils.getMostSpecificCause(refusal))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContainingAll("a copy", "dispatch_instances");
    }

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL", "MYSQL", "MARIADB"})
    void userWithFourRightsRunsOnOwnMigrationsAndQueriesTheWorkers(TestDatabase database) throws IOException {
        String url = database.create(folder);
        migrate(database, url);
        boolean isPostgresql = database == TestDatabase.POSTGRESQL;
        String user = "clerk" + System.nanoTime();
        sql(url).execute("CREATE USER %s %s 'clerk'".formatted(user, isPostgresql ? "PASSWORD" : "IDENTIFIED BY"));
        for (String table : StoreInternals.TABLES) {
            sql(url).execute("GRANT %s ON %s TO %s".formatted(documented("SELECT, INSERT"), table, user));
        }
        DataSource limited = new DriverManagerDataSource(url, user, "clerk");
        Workers<Item> items = start(limited, "--" + documented("dispatch.store.initialize-schema"));

        new TransactionTemplate(new JdbcTransactionManager(limited)).executeWithoutResult(status -> {
            items.onCommit().enlist("Ada", ASLEEP);
            items.onCommit().enlist("Gone", ASLEEP);
            items.onCommit().terminate("Gone");
        });

        await().until(() ->
                sql(url).queryForList("SELECT id FROM dispatch_outbox").isEmpty());
        String query = documented("SELECT name, state");
        query = isPostgresql ? query : query.replace("state::jsonb ->> 'address'", documented("json_"));
        assertThat(new JdbcTemplate(limited)
                        .query(forItems(query), (row, index) -> row.getString(1) + " is " + row.getString(2)))
                .containsExactly("Ada is asleep");
    }

    @Test
    void indexFindsLivingWorkersByAFieldInTheTablesOfFlyway() throws IOException {
        String url = TestDatabase.POSTGRESQL.create(folder);
        migrate(TestDatabase.POSTGRESQL, url);
        sql(url).execute(
                        "CREATE INDEX items_by_shape ON dispatch_workers ((state::jsonb ->> 'shape')) WHERE kind = 'items'");
        Workers<Item> items = start(TestDatabase.connect(url), "--" + documented("dispatch.store.initialize-schema"));
        items.enlist("Ada", ASLEEP);
        items.enlist("Gone", ASLEEP);
        items.terminate("Gone");
        // Enough other workers for the planner to prefer the index
        items.enlist(
                IntStream.range(0, 1_000).boxed().collect(toMap(n -> "Other " + n, n -> new Item("other", 0, 0, 0))));
        sql(url).execute("ANALYZE dispatch_workers");

        String query =
                "SELECT name FROM dispatch_workers WHERE kind = 'items' AND state::jsonb ->> 'shape' = '%s' AND ended_at IS NULL"
                        .formatted(ASLEEP.shape());

        assertThat(sql(url).queryForList(query, String.class)).containsExactly("Ada");
        assertThat(sql(url).queryForList("EXPLAIN " + query).toString()).contains("items_by_shape");
    }

    @Test
    @Nightly
    void laterFlywayRunsItsFirstScriptOnlyWithTheDocumentedBaseline() throws IOException {
        String url = TestDatabase.POSTGRESQL.create(folder);
        start(url).enlist("Ada", ASLEEP);
        dispatch.closeInstances();
        String copy = PostgresqlServer.shared().copy(url);
        Files.writeString(folder.resolve("V1__orders.sql"), "CREATE TABLE orders (id INT)");

        assertThatThrownBy(() -> flyway(url).load().migrate()).hasMessageContaining("non-empty schema");
        assertThat(flyway(copy).baselineOnMigrate(true).load().migrate().migrationsExecuted)
                .isZero();
        Flyway documented = flyway(url)
                .baselineOnMigrate(Boolean.parseBoolean(documentedValue("spring.flyway.baseline-on-migrate=")))
                .baselineVersion(documentedValue("spring.flyway.baseline-version="))
                .load();

        assertThat(documented.migrate().migrationsExecuted).isOne();
        assertThat(names(start(url))).containsExactly("Ada");
    }

    private static String documentedValue(String setting) throws IOException {
        return documented(setting).substring(setting.length());
    }

    private FluentConfiguration flyway(String url) {
        return Flyway.configure().dataSource(TestDatabase.connect(url)).locations("filesystem:" + folder);
    }

    private static String forItems(String sql) {
        return sql.replace("address", "shape").replace("devices", "items").replace("10.0.0.7", "asleep");
    }

    /** Runs the scripts: on PostgreSQL by Flyway, as copies with other numbers. */
    private void migrate(TestDatabase database, String url) throws IOException {
        String name = Path.of(database.scripts).getFileName().toString();
        String location = documented("dispatch/db/").replace("<database>", name);
        Resource[] scripts = new PathMatchingResourcePatternResolver().getResources("classpath*:" + location + "*.sql");
        Arrays.sort(scripts, Comparator.comparing(script -> String.valueOf(script.getFilename())));
        if (database != TestDatabase.POSTGRESQL) {
            new ResourceDatabasePopulator(scripts).execute(TestDatabase.connect(url));
            return;
        }
        for (Resource script : scripts) {
            Files.write(
                    folder.resolve(String.valueOf(script.getFilename()).replace("V", "V4")),
                    script.getContentAsByteArray());
        }
        flyway(url).load().migrate();
    }
}
