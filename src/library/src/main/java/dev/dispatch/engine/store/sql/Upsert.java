package dev.dispatch.engine.store.sql;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A statement that inserts or replaces rows. Immutable. */
public final class Upsert {
    private final String table;
    private final String columns;
    private final List<String> names;
    private final int keys;
    private final String where;

    /** Built once, because each save needs it. */
    private final String assignments;

    /** Always replaces a row. */
    public Upsert(String table, String columns, int keys) {
        this(table, columns, keys, null);
    }

    /**
     * Replaces a row on a condition, which only PostgreSQL and SQLite support.
     *
     * @param columns separated by a comma and a space
     * @param keys how many of the first columns are the primary key; 0 for a table that only gets
     *     {@link Dialect#insert}
     * @param condition when the new row {@code excluded} replaces the stored row {@code old}
     */
    public Upsert(String table, String columns, int keys, @Nullable String condition) {
        this(table, columns, keys, condition == null ? "" : " WHERE " + condition, Set.of());
    }

    private Upsert(String table, String columns, int keys, String where, Set<String> kept) {
        this.table = table;
        this.columns = columns;
        this.names = List.of(columns.split(", "));
        this.keys = keys;
        this.where = where;
        this.assignments = join(
                names.stream().skip(keys).filter(name -> !kept.contains(name)).toList(), "%1$s = excluded.%1$s", ", ");
    }

    /** This statement, but a stored row keeps the value of one column. */
    public Upsert keeping(String column) {
        return new Upsert(table, columns, keys, where, Set.of(column));
    }

    /** Begins a query for all columns. */
    public String select() {
        return "SELECT " + columns + " FROM " + table + " ";
    }

    public String table() {
        return table;
    }

    public String columns() {
        return columns;
    }

    public List<String> names() {
        return names;
    }

    public List<String> keyNames() {
        return names.subList(0, keys);
    }

    public String key() {
        return String.join(", ", keyNames());
    }

    /** Assigns the columns outside the key from the row {@code excluded}. */
    public String assignments() {
        return assignments;
    }

    /** The statement of PostgreSQL and SQLite, for the rows of a VALUES clause or a query. */
    public String onConflict(String source) {
        return "INSERT INTO %s AS old (%s) %s ON CONFLICT (%s) DO UPDATE SET %s%s"
                .formatted(table, columns, source, key(), assignments(), where);
    }

    /** Begins a plain insert. */
    public String insertInto() {
        return "INSERT INTO " + table + " (" + columns + ") ";
    }

    /** A parameter for each column. */
    public String parameters() {
        return "?" + ",?".repeat(names.size() - 1);
    }

    public static String join(List<String> words, String format, String separator) {
        return words.stream().map(format::formatted).collect(Collectors.joining(separator));
    }
}
