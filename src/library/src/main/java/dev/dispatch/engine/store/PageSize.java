package dev.dispatch.engine.store;

import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Bounds the pages of a load by rows and by bytes. Nobody knows the size of the next rows. So a query returns the size of each row, but
 * its content only if that is small enough. If a row is too large, the query runs again for fewer rows. Not thread-safe.
 */
final class PageSize {
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_ROWS = 5_000;

    interface Query<R> {
        List<R> run(int rows, long maxRowBytes);
    }

    /** More rows may follow a full page. */
    record Page<R>(List<R> rows, boolean isFull) {
        R last() {
            return rows.get(rows.size() - 1);
        }
    }

    private int rows = 500;

    <R> Page<R> read(Query<R> query, ToLongFunction<R> bytes) {
        while (true) {
            int asked = rows;
            long allowed = asked == 1 ? Integer.MAX_VALUE : MAX_BYTES / asked;
            List<R> page = query.run(asked, allowed);
            long largest = page.stream().mapToLong(bytes).max().orElse(0);
            rows = (int) Math.max(1, Math.min(Math.min(MAX_ROWS, 2 * asked), MAX_BYTES / (largest + largest / 2 + 1)));
            if (largest <= allowed) {
                return new Page<>(page, page.size() == asked);
            }
        }
    }
}
