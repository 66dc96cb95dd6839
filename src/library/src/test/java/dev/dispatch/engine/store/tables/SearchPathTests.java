package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.save;
import static dev.dispatch.fixtures.TestDatabase.connect;
import static dev.dispatch.fixtures.TestDatabase.names;
import static dev.dispatch.fixtures.TestDatabase.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.outbox.writer.CallerContext;
import dev.dispatch.engine.store.outbox.writer.OutboxInserter;
import dev.dispatch.engine.store.sql.TableNames;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** All statements mean the same tables, whatever the schema of a connection is or becomes. */
@ExtendWith(OutputCaptureExtension.class)
@Slow
class SearchPathTests {
    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(TableNames.class);

    @TempDir
    Path folder = Path.of("");

    private String databaseWithAda() {
        String url = PostgresqlServer.shared().createDatabase();
        save(stores.opened(connect(url)), "Ada");
        return url;
    }

    /** By default, this schema is the first on the search path. */
    private static void createSchemaOfUser(String url) {
        sql(url).execute("CREATE SCHEMA " + PostgresqlServer.USER);
    }

    private void createSecondTables(String url) {
        createSchemaOfUser(url);
        stores.opened(connect(url + "?currentSchema=" + PostgresqlServer.USER));
    }

    @Test
    void startFindsItsTablesBehindANewSchema() {
        String url = databaseWithAda();
        sql(url).execute("DROP TABLE dispatch_outbox");
        createSchemaOfUser(url);

        assertThat(stores.store(stores.pool(url)).sampleStates("sites")).hasSize(1);
        assertThat(names(url, "public.dispatch_outbox")).isEmpty();
        assertThat(sql(url).queryForList("SELECT tablename FROM pg_tables WHERE schemaname = current_user"))
                .isEmpty();
    }

    @Test
    void twoSetsOfTablesOnThePathRefuseTheStart() {
        String url = databaseWithAda();
        createSecondTables(url);

        assertThatThrownBy(() -> stores.store(stores.pool(url)))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContainingAll("dispatch and public", "search path");
    }

    @Test
    void tablesBehindAChosenSchemaRefuseTheStart() {
        String url = databaseWithAda();
        sql(url).execute("CREATE SCHEMA staging");

        assertThatThrownBy(() -> stores.store(stores.pool(url + "?currentSchema=staging,public")))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("in public, but the search path begins with staging");
    }

    @Test
    void hiddenTablesOfAnotherClusterAreIgnored() {
        String url = databaseWithAda();
        new InstanceTable(new WorkerSchema(stores.opened(connect(url)).database(), true)).register("billing", "00");
        createSecondTables(url);

        save(stores.opened(connect(url)), "Bob");

        assertThat(names(url, "dispatch.dispatch_workers")).containsExactly("Bob");
    }

    @Test
    void tablesOutsideThePathAreNamedBeforeNewOnesAreCreated(CapturedOutput output) {
        createSecondTables(databaseWithAda());

        assertThat(output)
                .containsOnlyOnce("has tables of Dispatch in public, but the search path begins with dispatch");
    }

    @Test
    void runningStoreKeepsItsTablesWhenOthersHideThem() {
        String url = databaseWithAda();
        sql(url).execute("UPDATE dispatch_workers SET ended_at = 1");
        WorkerStore store = stores.store(url + "?password=" + PostgresqlServer.PASSWORD);

        createSecondTables(url);
        store.instanceTable().register("shop", "00");

        assertThat(store.reader().findEnded("sites", 5, "Ada", 0)).isPresent();
        assertThat(names(url, "public.dispatch_cluster")).containsExactly("shop");
    }

    @Test
    void runningStoreFollowsARenamedSchema() {
        String url = databaseWithAda();
        WorkerTable table = stores.opened(connect(url + "?currentSchema=public,%22Our%20$1%22%22s%3F%22"));

        sql(url).execute("ALTER SCHEMA public RENAME TO \"Our $1\"\"s?\"");
        table.open();

        assertThat(new WorkerQueries(table.database()).sample("sites")).hasSize(1);
    }

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL | SET search_path =", "MYSQL | USE", "MARIADB | USE", "H2 | SET SCHEMA"})
    void connectionOfATenantWritesToTheTablesOfTheStore(TestDatabase database, String switchTo) throws SQLException {
        String url = database.create(folder);
        String tenant = "tenant" + System.nanoTime();
        try (Connection connection = connect(url).getConnection()) {
            DataSource pool = new SingleConnectionDataSource(connection, true);
            WorkerTable table = stores.opened(pool);
            OutboxInserter outbox = new OutboxInserter(table.database(), pool);
            OutboxRow row = new OutboxRow(0, OpenStores.SITES, OutboxRow.Operation.RUN, 1, "Ada", null, null);
            sql(url).execute("CREATE SCHEMA " + tenant);
            new JdbcTemplate(pool).execute(switchTo + " " + tenant);

            outbox.add(row);
            outbox.addBehindOthers(row, CallerContext.NO_TRANSACTION, false);
            table.open();
            save(table, "Bob");
        }
        assertThat(names(url, "dispatch_outbox")).containsExactly("Ada", "Ada");
        assertThat(names(url, "dispatch_workers")).containsExactly("Bob");
    }
}
