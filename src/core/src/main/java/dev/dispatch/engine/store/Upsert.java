package dev.dispatch.engine.store;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A statement that inserts or replaces rows.
 *
 * @param keys how many of the first columns are the primary key
 * @param condition when a state replaces the row {@code old} of the same worker; a later worker of that name always does
 */
public record Upsert(String table, List<String> columns, int keys, String condition) {
    /** The statement for the rows that {@code source} makes of a parameter for each column. */
    String sql(String source, List<String> parameters) {
        String changes = columns.stream()
                .skip(keys)
                .map(column -> column + " = excluded." + column)
                .collect(Collectors.joining(", "));
        return """
                INSERT INTO %s AS old (%s) %s (%s) ON CONFLICT (%s) DO UPDATE SET %s \
                WHERE excluded.enlisted_at > old.enlisted_at OR excluded.enlisted_at = old.enlisted_at AND %s""".formatted(
                        table,
                        String.join(", ", columns),
                        source,
                        String.join(", ", parameters),
                        String.join(", ", columns.subList(0, keys)),
                        changes,
                        condition);
    }
}
