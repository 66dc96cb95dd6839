package dev.dispatch.engine.store;

import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.engine.store.tables.OpenStores;
import dev.dispatch.engine.store.tables.WorkerSchema;
import dev.dispatch.engine.store.tables.WorkerTable;
import dev.dispatch.fixtures.TestDatabase;
import java.util.List;

/** Gives tests of whole applications access to the package-private parts of this package. */
public final class StoreInternals {
    public static final List<String> TABLES = WorkerSchema.TABLES;

    private StoreInternals() {}

    /** The database as the store sees it. */
    public static Database database(String url) {
        return table(url).database();
    }

    public static void createTables(String url) {
        WorkerTable table = table(url);
        table.open();
        table.database().disconnect();
    }

    /** Creates the tables, and saves a worker of the kind "sites". */
    public static void createTablesWithWorker(String url, String name) {
        WorkerTable table = table(url);
        table.open();
        OpenStores.save(table, name);
        table.database().disconnect();
    }

    private static WorkerTable table(String url) {
        return OpenStores.newTable(new ApplicationDatabase(TestDatabase.connect(url)));
    }
}
