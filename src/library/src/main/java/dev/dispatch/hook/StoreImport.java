package dev.dispatch.hook;

import dev.dispatch.settings.StartRefusedException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Imports workers from tables that a program has kept in the database of the store. A program declares at most one such
 * bean. The store must be SQLite or PostgreSQL.
 *
 * <p>An instance calls this bean whenever it opens the store: at its start, and after each failure of the store. It
 * loads and saves no worker until these calls have succeeded. Both methods may throw a {@link StartRefusedException}.
 * If the instance has started already, it reports that message as the failure of the store, and tries again.
 *
 * @param <S> the state of the workers
 */
public interface StoreImport<S> {

    /** The kind of the workers. */
    String kind();

    /** Returns whether {@link #run} has work to do. Must not write. The tables of the library may be missing. */
    boolean check(Store store);

    /**
     * Runs in one transaction, while no other instance does. Another instance may have done the work since the
     * {@link #check}. So this method must record its work in the store, and look for that record first.
     */
    void run(Store store, Target<S> target);

    /** A connection to the store, which is valid during one call. */
    interface Store {
        JdbcTemplate jdbc();

        boolean isPostgresql();

        /** The file or URL, for messages. */
        String place();

        /** The names of all tables in the schema of the store. */
        List<String> tables();
    }

    /** The stored workers of the kind. */
    interface Target<S> {
        /** Whether a living or ended worker has this name. */
        boolean contains(String name);

        /** Adds workers. Their names must be free, distinct and in normal form. */
        void add(List<Row<S>> workers);
    }

    /**
     * A worker to import. Times are in epoch milliseconds.
     *
     * @param end null if the worker lives
     */
    record Row<S>(
            String name,
            S state,
            long enlistedAt,
            int turns,
            long nextTurnAt,
            @Nullable End end) {}

    /**
     * When and how a worker has ended.
     *
     * @param isFinished true if a turn has finished the worker, false if it was terminated; null if that is unknown
     */
    record End(long at, @Nullable Boolean isFinished) {}
}
