package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.Dialect;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.dialect.Dialects;
import dev.dispatch.engine.store.tables.FencedTable.Committed;
import dev.dispatch.engine.store.tables.FencedTable.Outcome;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs each {@link SaveTransaction}, and makes up for what embedded databases lack: fair locks in SQLite, and durable
 * commits in H2. Not thread-safe.
 */
final class EmbeddedDatabaseCommits {
    private static final Duration MAX_PAUSE = Duration.ofMillis(100);

    private final Database database;
    private long pausedUntil = System.nanoTime();

    EmbeddedDatabaseCommits(Database database) {
        this.database = database;
    }

    Outcome run(SaveTransaction commit) {
        Outcome outcome = database.dialect().equals(Dialects.SQLITE) ? runAfterPause(commit) : commit.run();
        if (outcome instanceof Committed) {
            sync();
        }
        return outcome;
    }

    /**
     * Writers of SQLite poll for its lock. Saves leave the file free for a fifth of the time, or heartbeats and the
     * application would starve.
     */
    private Outcome runAfterPause(SaveTransaction commit) {
        while (pausedUntil - System.nanoTime() > 0) {
            LockSupport.parkNanos(pausedUntil - System.nanoTime());
        }
        long start = System.nanoTime();
        Outcome outcome = commit.run();
        long end = System.nanoTime();
        pausedUntil = end + Math.min((end - start) / 4, MAX_PAUSE.toNanos());
        return outcome;
    }

    /**
     * H2 writes a commit only after its {@code WRITE_DELAY}. That setting belongs to the application.
     *
     * @throws StoreException permanent if the user may not flush the file
     */
    void sync() {
        if (!database.dialect().equals(Dialects.H2)) {
            return;
        }
        try {
            var _ = database.query(jdbc -> jdbc.update("CHECKPOINT SYNC"));
        } catch (StoreException e) {
            if (!(e.getCause() instanceof SQLException cause && Dialect.DENIED.equals(Dialects.H2.remedy(cause)))) {
                throw e;
            }
            throw new StoreException(
                    "%s is H2, and this user may not flush its file, so a crash would lose changes; give the user admin rights"
                            .formatted(database.place),
                    true);
        }
    }
}
