package dev.dispatch.engine.state.exact;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The names under which a class reads its properties.
 *
 * @param ignored names of computed getters, and names that the application has told Jackson to skip
 */
public record PropertyNames(Class<?> type, List<Property> properties, Set<String> ignored, boolean ignoresCase) {
    private static final Pattern SEPARATORS = Pattern.compile("[^\\p{L}\\p{N}]");

    record Property(String name, String javaName, List<String> aliases) {}

    /** Removes what naming strategies change: case and separators. */
    public static String normalize(String name) {
        return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    /** The {@linkplain #normalize normalized} name of the property that a getter or a setter stands for. */
    public static String withoutPrefix(String method) {
        return normalize(method.replaceFirst("^(get|set|is)(?=\\p{Lu})", ""));
    }

    /** Returns a copy that also has properties of these names. */
    PropertyNames with(Set<String> names) {
        List<Property> all = new ArrayList<>(properties);
        unknown(names).forEach(name -> all.add(new Property(name, name, List.of())));
        return new PropertyNames(type, all, ignored, ignoresCase);
    }

    List<String> unknown(Set<String> fields) {
        List<String> unknown = new ArrayList<>();
        for (String field : fields) {
            if (!ignored.contains(field) && !isRead(field)) {
                unknown.add(field);
            }
        }
        return unknown;
    }

    /** Returns the reason and the remedy if a missing property is among the fields under another spelling. */
    @Nullable
    String namingMismatch(Set<String> fields) {
        List<String> unknown = unknown(fields);
        if (unknown.isEmpty()) {
            return null;
        }
        List<Property> missing = properties.stream()
                .filter(property -> fields.stream().noneMatch(field -> reads(property, field)))
                .toList();
        for (String field : unknown) {
            String normalized = normalize(field);
            for (Property property : missing) {
                if (normalized.equals(normalize(property.name()))
                        || normalized.equals(normalize(property.javaName()))) {
                    return explain(field, property);
                }
            }
        }
        return null;
    }

    private boolean isRead(String field) {
        for (Property property : properties) {
            if (reads(property, field)) {
                return true;
            }
        }
        return false;
    }

    private boolean reads(Property property, String field) {
        for (String alias : property.aliases()) {
            if (isSame(alias, field)) {
                return true;
            }
        }
        return isSame(property.name(), field);
    }

    private boolean isSame(String name, String field) {
        return ignoresCase ? name.equalsIgnoreCase(field) : name.equals(field);
    }

    private String explain(String field, Property property) {
        return """
                it has the field "%1$s", but %3$s now spells it "%2$s". Restore the naming strategy that wrote the state, \
                pin that strategy with @JsonNaming on %3$s, or add @JsonAlias("%1$s") to %4$s""".formatted(field, property.name(), type.getSimpleName(), property.javaName());
    }
}
