package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import java.util.function.LongSupplier;
import javax.sql.DataSource;

/** The real table, with the clock of a test. */
public final class ClockedInstanceTable extends InstanceTable {
    /** Whether heartbeats fail. */
    public boolean isAway;

    private final LongSupplier millis;

    public ClockedInstanceTable(DataSource database, LongSupplier millis) {
        super(new WorkerSchema(new ApplicationDatabase(database).withTables(WorkerSchema.names("shop")), true));
        this.millis = millis;
    }

    @Override
    String now() {
        if (isAway) {
            throw new StoreException("The database is away", false);
        }
        return Long.toString(millis.getAsLong());
    }
}
