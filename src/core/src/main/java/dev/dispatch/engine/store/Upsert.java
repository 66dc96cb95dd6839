package dev.dispatch.engine.store;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A statement that inserts or replaces rows.
 *
 * @param columns separated by a comma and a space
 * @param keys how many of the first columns are the primary key
 * @param condition when a state replaces the row {@code old} of the same worker; a later worker of that name always does
 * @param expiredBefore any worker replaces a row that ended before this time; 0 if no row expires
 */
public record Upsert(String table, String columns, int keys, String condition, long expiredBefore) {

    public Upsert(String table, String columns, int keys, String condition) {
        this(table, columns, keys, condition, 0);
    }

    Upsert expiringBefore(long time) {
        return new Upsert(table, columns, keys, condition, time);
    }
    /** Begins a query for all columns. */
    public String select() {
        return "SELECT " + columns + " FROM " + table + " ";
    }

    List<String> names() {
        return List.of(columns.split(", "));
    }

    String key() {
        return String.join(", ", names().subList(0, keys));
    }

    /** The columns outside the key. */
    List<String> changed() {
        return names().stream().skip(keys).toList();
    }

    String assignments() {
        return join(changed(), "%1$s = excluded.%1$s", ", ");
    }

    /** When the row {@code excluded} replaces the row {@code old}. */
    String replaces() {
        return "excluded.enlisted_at > old.enlisted_at OR excluded.enlisted_at = old.enlisted_at AND " + condition
                + (expiredBefore == 0 ? "" : " OR old.ended_at < " + expiredBefore);
    }

    /** The statement of PostgreSQL and SQLite, for the rows that {@code source} makes of a parameter for each column. */
    String onConflict(String source, List<String> parameters) {
        return "INSERT INTO %s AS old (%s) %s (%s) ON CONFLICT (%s) DO UPDATE SET %s WHERE %s"
                .formatted(table, columns, source, String.join(", ", parameters), key(), assignments(), replaces());
    }

    static String join(List<String> words, String format, String separator) {
        return words.stream().map(format::formatted).collect(Collectors.joining(separator));
    }
}
