package dev.dispatch.engine.outbox;

import dev.dispatch.engine.sql.Database;
import java.util.List;

/**
 * The rows of one kind that wait in the outbox.
 *
 * @param oldestAt when the oldest row was written, in epoch milliseconds
 */
public record OutboxBacklog(String kind, long rows, long oldestAt) {

    /** Counts the rows of all kinds, also of those that this instance lacks. Sorted by kind. */
    public static List<OutboxBacklog> of(Database store) {
        return store.query(jdbc -> jdbc.query(
                "SELECT kind, count(*), min(created_at) FROM dispatch_outbox GROUP BY kind ORDER BY kind",
                (row, index) -> new OutboxBacklog(row.getString(1), row.getLong(2), row.getLong(3))));
    }
}
