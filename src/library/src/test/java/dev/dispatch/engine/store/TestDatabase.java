package dev.dispatch.engine.store;

import dev.dispatch.grid.sql.ApplicationDatabase;
import dev.dispatch.testing.MysqlServer;
import dev.dispatch.testing.PostgresqlServer;
import java.nio.file.Path;
import java.util.function.Function;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The databases in which an application can keep its workers. All accept the user of {@link PostgresqlServer}. */
enum TestDatabase {
    POSTGRESQL("postgresql", folder -> PostgresqlServer.shared().createDatabase()),
    MYSQL("mysql", folder -> MysqlServer.mysql().createDatabase()),
    MARIADB("mariadb", folder -> MysqlServer.mariadb().createDatabase()),
    H2("h2", folder -> "jdbc:h2:" + folder.resolve("shop" + System.nanoTime())),
    SQLITE("sqlite", folder -> "jdbc:sqlite:" + folder.resolve(System.nanoTime() + ".db"));

    /** The folder of its scripts. */
    final String scripts;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Function<Path, String> creator;

    TestDatabase(String scripts, Function<Path, String> creator) {
        this.scripts = "dispatch/db/workers/" + scripts;
        this.creator = creator;
    }

    /** Creates an empty database, in the folder unless a server has it, and returns its URL. */
    String create(Path folder) {
        return creator.apply(folder);
    }

    /** Like {@link #create}, but SQLite gets the settings that the manual recommends. */
    String createAsRecommended(Path folder) {
        return create(folder)
                + (this == SQLITE ? "?journal_mode=WAL&transaction_mode=IMMEDIATE&busy_timeout=10000" : "");
    }

    /** Of a server, as are {@link #crash} and {@link #start}. */
    void freeze() {
        if (this == POSTGRESQL) {
            PostgresqlServer.shared().freeze();
        } else {
            mysql().freeze();
        }
    }

    void crash() {
        if (this == POSTGRESQL) {
            PostgresqlServer.shared().stop();
        } else {
            mysql().kill();
        }
    }

    void start() {
        if (this == POSTGRESQL) {
            PostgresqlServer.shared().start();
        } else {
            mysql().start();
        }
    }

    private MysqlServer mysql() {
        return this == MYSQL ? MysqlServer.mysql() : MysqlServer.mariadb();
    }

    static DriverManagerDataSource connect(String url) {
        return new DriverManagerDataSource(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD);
    }

    /** The table of the cluster "shop". It is not open yet. */
    static WorkerTable table(ApplicationDatabase database) {
        return new WorkerTable(new WorkerSchema(database.withTables(WorkerSchema.names("shop")), true), "shop");
    }
}
