package dev.dispatch.engine.store;

import dev.dispatch.engine.sql.Database;

/** Deletes expired idempotency keys, also those of kinds that no instance has any more. Not thread-safe. */
final class ExpiredKeyCleanup {

    /** Calls wait for their save during a deletion. */
    static final int MAX_DELETED = 5_000;

    /** A key stays this long after its expiry, because the clock of its owner may be behind. */
    static final long GRACE_MILLIS = 600_000;

    private static final long INTERVAL_MILLIS = 60_000;

    private final Database database;
    private long completedAt;

    ExpiredKeyCleanup(Database database) {
        this.database = database;
    }

    /** Begins a cleanup once a minute, or goes on with it. Each call deletes {@link #MAX_DELETED} rows at most. */
    void deleteExpired(long now) {
        if (Math.abs(now - completedAt) >= INTERVAL_MILLIS && deleteBefore(now - GRACE_MILLIS) < MAX_DELETED) {
            completedAt = now;
        }
    }

    private int deleteBefore(long time) {
        // Even a deletion without rows would lock the file of SQLite
        boolean hasExpired = database.query(jdbc -> {
            Long earliest = jdbc.queryForObject("SELECT min(expires_at) FROM dispatch_keys", Long.class);
            return earliest != null && earliest < time;
        });
        String delete = database.dialect().delete(KeyTable.UPSERT, "expires_at < ?", MAX_DELETED);
        return hasExpired ? database.cleanUp(jdbc -> jdbc.update(delete, time)) : 0;
    }
}
