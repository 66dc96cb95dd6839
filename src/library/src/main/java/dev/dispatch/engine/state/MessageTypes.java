package dev.dispatch.engine.state;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Finds and names the classes of a kind's messages. The names are stored. So a name is the simple name of the class,
 * which survives a move to another package. A renamed class keeps its old name by {@link JsonTypeName}.
 */
final class MessageTypes {
    private static final Pattern NAME = Pattern.compile("[^\\p{Cc}\\p{Cs}]{1,200}");

    private MessageTypes() {}

    /**
     * Returns the concrete classes of a hierarchy, sorted by name. Throws an {@link IllegalArgumentException} with the
     * remedy.
     */
    static Map<String, Class<?>> byName(Class<?> root) {
        Map<String, Class<?>> found = new TreeMap<>();
        collect(root, found);
        return found;
    }

    private static void collect(Class<?> type, Map<String, Class<?>> found) {
        List<Class<?>> subtypes = type.isEnum() ? List.of() : subtypesOf(type);
        if (type.isEnum() || !Modifier.isAbstract(type.getModifiers())) {
            add(type, found);
        } else if (subtypes.isEmpty()) {
            throw new IllegalArgumentException(
                    "The message type %s is not sealed, so its classes are unknown. Use a record, or a sealed interface of records"
                            .formatted(type.getName()));
        }
        subtypes.forEach(subtype -> collect(subtype, found));
    }

    private static List<Class<?>> subtypesOf(Class<?> type) {
        if (type.isSealed()) {
            return List.of(type.getPermittedSubclasses());
        }
        List<Class<?>> subtypes = new ArrayList<>();
        JsonSubTypes listed = type.getDeclaredAnnotation(JsonSubTypes.class);
        if (listed != null) {
            for (JsonSubTypes.Type subtype : listed.value()) {
                if (subtype.value() != type && type.isAssignableFrom(subtype.value())) {
                    subtypes.add(subtype.value());
                }
            }
        }
        return subtypes;
    }

    private static void add(Class<?> type, Map<String, Class<?>> found) {
        JsonTypeName given = type.getDeclaredAnnotation(JsonTypeName.class);
        String name = given == null || given.value().isEmpty() ? type.getSimpleName() : given.value();
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "The message type %s needs a name of 1 to 200 printable characters. Set one with @JsonTypeName"
                            .formatted(type.getName()));
        }
        Class<?> other = found.putIfAbsent(name, type);
        if (other != null && other != type) {
            throw new IllegalArgumentException(
                    "The message types %s and %s are both named %s. Rename the newer one, or give it another name with @JsonTypeName"
                            .formatted(other.getName(), type.getName(), name));
        }
    }
}
