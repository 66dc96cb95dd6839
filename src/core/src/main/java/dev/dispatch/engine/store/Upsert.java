package dev.dispatch.engine.store;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A statement that inserts or replaces rows.
 *
 * @param columns separated by a comma and a space
 * @param keys how many of the first columns are the primary key
 * @param condition when a state replaces the row {@code old} of the same worker; a later worker of that name always does
 */
public record Upsert(String table, String columns, int keys, String condition) {
    /** Begins a query for all columns. */
    public String select() {
        return "SELECT " + columns + " FROM " + table + " ";
    }

    List<String> names() {
        return List.of(columns.split(", "));
    }

    /** The statement for the rows that {@code source} makes of a parameter for each column. */
    String sql(String source, List<String> parameters) {
        String key = String.join(", ", names().subList(0, keys));
        String changes = names().stream()
                .skip(keys)
                .map("%1$s = excluded.%1$s"::formatted)
                .collect(Collectors.joining(", "));
        return """
                INSERT INTO %s AS old (%s) %s (%s) ON CONFLICT (%s) DO UPDATE SET %s \
                WHERE excluded.enlisted_at > old.enlisted_at OR excluded.enlisted_at = old.enlisted_at AND %s""".formatted(table, columns, source, String.join(", ", parameters), key, changes, condition);
    }
}
