package dev.dispatch.engine.store.sql;

import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;

/**
 * Finds the rows that a database rejects, by bisection. Accepted rows stay written during the search, so it also finds
 * a row that only conflicts with another one of the same save.
 */
public final class RejectedRowSearch<R> {
    private static final String SAVEPOINT = "SAVEPOINT dispatch_search";

    private final Dialect dialect;
    private final Consumer<List<R>> writer;
    private final Map<R, String> rejected = new LinkedHashMap<>();
    private boolean isAnyAccepted;

    /** Searches with a writer that writes all of its rows or none, such as in a transaction of its own. */
    public RejectedRowSearch(Dialect dialect, Consumer<List<R>> writer) {
        this.dialect = dialect;
        this.writer = writer;
    }

    /** Searches in one transaction, which the caller rolls back. {@code failure} is that of the save with all rows. */
    public RejectedRowSearch(
            Dialect dialect, StatementPipeline pipeline, SQLException failure, Consumer<List<R>> writer) {
        Runnable deferredCheck = dialect.deferredCheck(pipeline.jdbc(), failure);
        this.dialect = dialect;
        this.writer = rows -> {
            pipeline.jdbc().execute(SAVEPOINT);
            try {
                writer.accept(rows);
                pipeline.flush();
                deferredCheck.run();
            } catch (DataAccessException e) {
                if (reason(e) != null) {
                    dialect.rollBackTo(pipeline.jdbc(), SAVEPOINT);
                    pipeline.jdbc().execute("RELEASE " + SAVEPOINT);
                }
                throw e;
            }
            pipeline.jdbc().execute("RELEASE " + SAVEPOINT);
        };
    }

    /**
     * Writes rows, and returns all that this search has found rejected so far, with the reasons. Throws the writer's
     * failure if its cause is no row, or if the database rejects more than {@link Database#MAX_REJECTED} rows and
     * accepts none.
     */
    public Map<R, String> findRejected(List<R> rows) {
        if (!rows.isEmpty()) {
            bisect(rows, 0, rows.size());
        }
        return rejected;
    }

    private void bisect(List<R> rows, int from, int to) {
        RuntimeException rejection = tryWrite(rows.subList(from, to));
        if (rejection == null) {
            return;
        }
        if (to - from > 1) {
            int middle = (from + to) / 2;
            bisect(rows, from, middle);
            bisect(rows, middle, to);
            return;
        }
        if (rejected.isEmpty()) {
            writer.accept(List.of()); // fails if the reason is no row, such as a missing table
        }
        rejected.put(rows.get(from), Objects.requireNonNull(reason(rejection)));
        if (!isAnyAccepted
                && rejected.size() > Database.MAX_REJECTED
                && !acceptsSample(rows.subList(to, rows.size()))) {
            throw rejection;
        }
    }

    /** The database may reject only the kind that comes first. */
    private boolean acceptsSample(List<R> rows) {
        int step = rows.size() / Database.MAX_REJECTED + 1;
        return IntStream.iterate(rows.size() - 1, index -> index >= 0, index -> index - step)
                .anyMatch(index -> tryWrite(List.of(rows.get(index))) == null);
    }

    /** Returns the failure if the database rejects these rows; null if it accepts them. */
    private @Nullable RuntimeException tryWrite(List<R> rows) {
        try {
            writer.accept(rows);
            isAnyAccepted = true;
            return null;
        } catch (DataAccessException | StoreException e) {
            if (reason(e) == null) {
                throw e;
            }
            return e;
        }
    }

    /** Returns null if no row can be the cause of this failure. */
    private @Nullable String reason(RuntimeException failure) {
        SQLException cause = Database.sqlCause(failure);
        return cause != null && dialect.rejectsRow(cause) ? Dialect.message(cause) : null;
    }
}
