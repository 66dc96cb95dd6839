package dev.dispatch.grid.sql;

import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;

/**
 * Finds the rows that a database rejects, by bisection in a transaction that the caller rolls back. Accepted rows stay written during the
 * search, so it also finds a row that only conflicts with another one of the same save.
 */
public final class RejectedRowSearch<R> {
    private static final String SAVEPOINT = "SAVEPOINT dispatch_search";

    private final Dialect dialect;
    private final StatementPipeline pipeline;
    private final Consumer<List<R>> writer;
    private final Runnable deferredCheck;
    private final Map<R, String> rejected = new LinkedHashMap<>();
    private boolean isAnyAccepted;

    /** {@code failure} is that of the save with all rows. */
    public RejectedRowSearch(
            Dialect dialect, StatementPipeline pipeline, SQLException failure, Consumer<List<R>> writer) {
        this.dialect = dialect;
        this.pipeline = pipeline;
        this.writer = writer;
        this.deferredCheck = dialect.deferredCheck(pipeline.jdbc(), failure);
    }

    /** The rejected rows with the reasons. Empty if there are more than {@link Database#MAX_REJECTED}, and no row is accepted. */
    public Map<R, String> findRejected(List<R> rows) {
        writer.accept(List.of());
        pipeline.flush(); // fails if the reason is no row, such as a missing table
        return rows.isEmpty() || bisect(rows, rows) ? rejected : Map.of();
    }

    /** Returns false if it gives up. */
    private boolean bisect(List<R> rows, List<R> all) {
        String reason = tryWrite(rows);
        if (reason == null) {
            return true;
        }
        if (rows.size() > 1) {
            int half = rows.size() / 2;
            return bisect(rows.subList(0, half), all) && bisect(rows.subList(half, rows.size()), all);
        }
        rejected.put(rows.get(0), reason);
        return isAnyAccepted
                || rejected.size() <= Database.MAX_REJECTED
                || acceptsSample(all.subList(rejected.size(), all.size()));
    }

    /** The database may reject only the kind that comes first. */
    private boolean acceptsSample(List<R> rows) {
        int step = rows.size() / Database.MAX_REJECTED + 1;
        return IntStream.iterate(rows.size() - 1, index -> index >= 0, index -> index - step)
                .anyMatch(index -> tryWrite(List.of(rows.get(index))) == null);
    }

    /** Returns why the database rejects these rows; null if it accepts them. */
    private @Nullable String tryWrite(List<R> rows) {
        pipeline.jdbc().execute(SAVEPOINT);
        String reason = null;
        try {
            writer.accept(rows);
            pipeline.flush();
            deferredCheck.run();
            isAnyAccepted = true;
        } catch (DataAccessException e) {
            SQLException cause = Database.sqlCause(e);
            if (cause == null || !dialect.rejectsRow(cause)) {
                throw e;
            }
            reason = Dialect.message(cause);
            dialect.rollBackTo(pipeline.jdbc(), SAVEPOINT);
        }
        pipeline.jdbc().execute("RELEASE " + SAVEPOINT);
        return reason;
    }
}
