package dev.dispatch.engine.store;

import dev.dispatch.engine.store.save.FencedTable;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.sql.Database;
import java.util.Set;
import java.util.function.Supplier;

/** Deletes expired idempotency keys, also those of kinds that no instance has any more. */
record ExpiredKeyCleanup(Supplier<Database> connections) implements FencedTable.Cleanup {
    /** A key stays this long after its expiry, because the clock of its owner may be behind. */
    static final long GRACE_MILLIS = 600_000;

    @Override
    public boolean runBatch(Set<RosterId> loaded, int rows, long now) {
        Database database = connections.get();
        long time = now - GRACE_MILLIS;
        // Even a deletion without rows would lock the file of SQLite
        boolean hasExpired = database.query(jdbc -> {
            Long earliest = jdbc.queryForObject("SELECT min(expires_at) FROM dispatch_keys", Long.class);
            return earliest != null && earliest < time;
        });
        String delete = database.dialect().delete(KeyTable.UPSERT, "expires_at < ?", rows);
        return hasExpired && database.write(jdbc -> jdbc.update(delete, time)) == rows;
    }
}
