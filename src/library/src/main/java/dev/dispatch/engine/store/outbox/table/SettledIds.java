package dev.dispatch.engine.store.outbox.table;

import java.util.Collections;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Finds an id up to which no further row can appear in an outbox of PostgreSQL. Rows do not commit in the order of
 * their ids. But a transaction locks the table before it draws an id, and keeps the lock until it ends. So an id is
 * settled when all transactions have ended that had the lock after the id was drawn. Not thread-safe.
 */
final class SettledIds {

    /** Stands for all prepared transactions, because a transaction can change its name when it is prepared. */
    private static final String PREPARED = "prepared";

    private static final String SELECT_WRITERS = """
            SELECT CASE WHEN pid IS NULL THEN ? ELSE virtualtransaction END FROM pg_locks \
            WHERE relation = ?::regclass AND mode = 'RowExclusiveLock' \
            AND database = (SELECT oid FROM pg_database WHERE datname = current_database())""";

    private long settled;

    /** This id is settled when the {@link #awaited} transactions have ended. */
    private long candidate;

    private List<String> awaited = List.of();

    private boolean hasLongWriter;

    /** Returns the highest settled id, or 0. {@code drawnId} must have been drawn before this call. */
    long advance(JdbcTemplate jdbc, String table, long drawnId) {
        List<String> writers = jdbc.query(SELECT_WRITERS, (row, index) -> row.getString(1), PREPARED, table);
        hasLongWriter = !Collections.disjoint(awaited, writers) || writers.contains(PREPARED);
        if (!hasLongWriter) {
            settled = writers.isEmpty() ? drawnId : candidate;
            candidate = drawnId;
            awaited = writers;
        }
        // A failover or a restore can move the sequence back
        return Math.min(settled, drawnId);
    }

    /** Whether the last {@link #advance} has found a writer that an earlier one had found too. */
    boolean hasLongWriter() {
        return hasLongWriter;
    }
}
