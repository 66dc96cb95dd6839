package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.grid.sql.Dialect;
import dev.dispatch.grid.sql.dialect.Dialects;
import dev.dispatch.grid.sql.pool.ApplicationDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Released versions know only V1, and open their store with Flyway. Upgrades and rollbacks must work. */
@ParameterizedClass
@DatabaseSource({"SQLITE", "POSTGRESQL"})
class SchemaTests {
    private final DataSource source;
    private final String scripts;

    SchemaTests(String database) {
        Dialect dialect = database.equals("SQLITE") ? Dialects.SQLITE : Dialects.POSTGRESQL;
        this.scripts = "dispatch/db/workers/" + dialect.name;
        this.source = new DriverManagerDataSource(
                dialect == Dialects.SQLITE
                        ? "jdbc:sqlite:" + folder.resolve(System.nanoTime() + ".db")
                        : PostgresqlServer.shared().createDatabase(),
                PostgresqlServer.USER,
                PostgresqlServer.PASSWORD);
        new JdbcTemplate(source).execute("CREATE TABLE invoices (id INTEGER)"); // of the application
    }

    @TempDir
    static Path folder = Path.of("");

    private int flyway(String location) {
        return Flyway.configure()
                .dataSource(source)
                .locations(location)
                .table("dispatch_history")
                .baselineOnMigrate(true)
                .baselineVersion("0")
                .load()
                .migrate()
                .migrationsExecuted;
    }

    /** Returns how many scripts the released version runs. It fails if a checksum or description differs. */
    private int openReleased(Path released) throws IOException {
        Files.write(
                released.resolve("V1__workers.sql"),
                new ClassPathResource(scripts + "/V1__workers.sql").getContentAsByteArray());
        return flyway("filesystem:" + released);
    }

    private void open() {
        OpenStores.newTable(new ApplicationDatabase(source)).open();
    }

    @Test
    void releasedVersionOpensANewStore(@TempDir Path released) throws IOException {
        open();

        assertThat(openReleased(released)).isZero();
        assertThat(flyway("classpath:" + scripts)).isZero();
    }

    @Test
    void releasedVersionOpensItsStoreAfterAnUpgrade(@TempDir Path released) throws IOException {
        assertThat(openReleased(released)).isOne();

        open();

        assertThat(openReleased(released)).isZero();
        assertThat(flyway("classpath:" + scripts)).isZero();
    }

    @Test
    void upgradeBesideARunningInstanceKeepsTheHistoryThatItAccepts() {
        Flyway.configure()
                .dataSource(source)
                .locations(scripts)
                .table("dispatch_history")
                .baselineOnMigrate(true)
                .baselineVersion("0")
                .target("2")
                .load()
                .migrate();
        JdbcTemplate sql = new JdbcTemplate(source);
        sql.update("INSERT INTO dispatch_instances VALUES ('earlier', 'shop', '', 'web-1', '', 1, NULL, 0, 0, 0)");

        open();

        assertThat(sql.queryForList("SELECT * FROM dispatch_marks")).isEmpty();
        assertThat(sql.queryForObject("SELECT max(version) FROM dispatch_history", String.class))
                .isEqualTo("2");
    }
}
