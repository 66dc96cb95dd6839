package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.store.sql.Dialect;
import dev.dispatch.engine.store.sql.dialect.Dialects;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PostgresqlServer;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The oldest stores were created by Flyway. Dispatch upgrades them, and continues their history. */
@ParameterizedClass
@DatabaseSource({"SQLITE", "POSTGRESQL"})
class SchemaTests {
    private final DataSource source;
    private final String scripts;

    SchemaTests(String database) {
        Dialect dialect = database.equals("SQLITE") ? Dialects.SQLITE : Dialects.POSTGRESQL;
        this.scripts = "dispatch/db/workers/" + dialect.name;
        this.source = new DriverManagerDataSource(
                dialect.equals(Dialects.SQLITE)
                        ? "jdbc:sqlite:" + folder.resolve(System.nanoTime() + ".db")
                        : PostgresqlServer.shared().createDatabase(),
                PostgresqlServer.USER,
                PostgresqlServer.PASSWORD);
        new JdbcTemplate(source).execute("CREATE TABLE invoices (id INTEGER)"); // of the application
    }

    @TempDir
    static Path folder = Path.of("");

    private void migrateWithFlywayTo(String version) {
        Flyway.configure()
                .dataSource(source)
                .locations(scripts)
                .table("dispatch_history")
                .baselineOnMigrate(true)
                .baselineVersion("0")
                .target(version)
                .load()
                .migrate();
    }

    private void open() {
        OpenStores.newTable(new ApplicationDatabase(source)).open();
    }

    @Test
    void storeThatFlywayCreatedIsUpgraded() {
        migrateWithFlywayTo("1");

        open();

        JdbcTemplate sql = new JdbcTemplate(source);
        assertThat(sql.queryForList("SELECT * FROM dispatch_marks")).isEmpty();
        assertThat(sql.queryForList("SELECT version FROM dispatch_history ORDER BY installed_rank", String.class))
                .containsExactly("0", "1", "2", "3", "4");
    }

    @Test
    void upgradeBesideARunningInstanceKeepsTheHistoryThatItAccepts() {
        migrateWithFlywayTo("2");
        JdbcTemplate sql = new JdbcTemplate(source);
        sql.update("INSERT INTO dispatch_instances VALUES ('earlier', 'shop', '', 'web-1', '', 1, NULL, 0, 0, 0)");

        open();

        assertThat(sql.queryForList("SELECT * FROM dispatch_marks")).isEmpty();
        assertThat(sql.queryForObject("SELECT max(version) FROM dispatch_history", String.class))
                .isEqualTo("2");
    }
}
