package dev.dispatch.engine.store.sql;

import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/**
 * Connections that belong to the store, so that {@link Database} may replace and close them. Any other data source is a
 * pool of the application, from which the store only borrows.
 */
public interface OwnConnections extends DataSource, AutoCloseable {
    /** Replaces all connections by new ones. */
    void evict();

    /**
     * Closes spare connections, which could go stale unnoticed. Reopens a file of SQLite that was deleted or replaced.
     *
     * @param mayCreateFile whether this instance may create a missing file; all others wait for it
     * @param onFileReplaced runs before the file is reopened, also if this instance must wait
     */
    void maintain(BooleanSupplier mayCreateFile, Runnable onFileReplaced);

    /** A source of connections to the same database that keeps none of them open. */
    DataSource unpooled();

    @Override
    void close();
}
