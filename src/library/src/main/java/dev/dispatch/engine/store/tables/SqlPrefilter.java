package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.SearchText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Conditions that spare a search most rows. They pass more than what matches, and Java decides, because each database
 * has its own idea of case. Each method returns text for the end of a WHERE clause, and adds its parameters.
 */
final class SqlPrefilter {
    private SqlPrefilter() {}

    static String ofNames(NameFilter filter, List<Object> values) {
        NameFilter names = filter.shortened();
        if (names.isListed()) {
            // A database may refuse NUL as a parameter
            List<String> valid =
                    names.list().stream().filter(name -> !name.contains("\0")).toList();
            values.addAll(valid);
            return " AND name IN (NULL" + ", ?".repeat(valid.size()) + ")";
        }
        String prefix = names.prefix();
        return ofText("name", prefix == null ? null : SearchText.of(prefix), values)
                + ofText("name", names.part(), values);
    }

    static String ofText(String column, @Nullable SearchText text, List<Object> values) {
        if (text == null || text.plainRun().isEmpty()) {
            return "";
        }
        values.add("%" + text.plainRun() + "%");
        return " AND LOWER(" + column + ") LIKE ?";
    }
}
