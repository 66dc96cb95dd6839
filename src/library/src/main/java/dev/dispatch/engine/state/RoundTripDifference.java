package dev.dispatch.engine.state;

import java.lang.reflect.Array;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value of a state that would change in a round trip through JSON.
 *
 * @param owner the innermost class whose field has the value
 */
record RoundTripDifference(
        String path,
        @Nullable Class<?> owner,
        @Nullable Object value,
        @Nullable Object copy) {
    private static final int LONGEST_TEXT = 80;

    RoundTripDifference(@Nullable Object value, @Nullable Object copy) {
        this("", null, value, copy);
    }

    RoundTripDifference inField(Class<?> type, String name) {
        return new RoundTripDifference("." + name + path, owner == null ? type : owner, value, copy);
    }

    RoundTripDifference at(@Nullable Object key) {
        return new RoundTripDifference("[" + shorten(String.valueOf(key)) + "]" + path, owner, value, copy);
    }

    String describe() {
        return "%s would come back as %s instead of %s. %s"
                .formatted(path.isEmpty() ? "it" : shorten(path), show(copy), show(value), remedy());
    }

    /** Returns advice on how to let Jackson set the fields of a class. */
    static String remedyFor(Class<?> type) {
        if (type.getName().equals("kotlin.time.Duration")) {
            return "Use java.time.Duration, or enable KotlinFeature.UseJavaDurationConversion in the KotlinModule";
        }
        if (type.getName().startsWith("kotlin.time.") || type.getName().startsWith("kotlin.uuid.")) {
            return "Use a type of Java instead, or register a serializer and a deserializer for " + type.getName();
        }
        boolean isKotlin = Stream.of(type.getAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
        return isKotlin
                ? "Add tools.jackson.module:jackson-module-kotlin, and declare the properties in the primary constructor"
                : "Make %s a record, or give it getters and a constructor or setters that Jackson can use"
                        .formatted(type.getSimpleName());
    }

    /** Abbreviates a text for a message, and drops the dot before the first field of a path. */
    static String shorten(String text) {
        String shown = text.startsWith(".") ? text.substring(1) : text;
        return shown.codePointCount(0, shown.length()) <= LONGEST_TEXT
                ? shown
                : shown.substring(0, shown.offsetByCodePoints(0, LONGEST_TEXT)) + "...";
    }

    private String remedy() {
        if (value instanceof SortedSet || value instanceof SortedMap) {
            return "Use the natural order, or sort in the constructor";
        }
        if (value != null && copy != null && value.getClass() != copy.getClass() && size(value) < 0) {
            return "Declare the field with its exact type, or name the subtypes with @JsonTypeInfo";
        }
        if (copy != null && (value instanceof Temporal || value instanceof Date || value instanceof Calendar)) {
            return "Use a type of java.time, without a format or serializer that changes it";
        }
        return owner == null || owner.isRecord()
                ? "Remove the annotation or serializer that changes it, or exclude the field with @JsonIgnore"
                : remedyFor(owner) + ", or exclude the field with transient or @JsonIgnore";
    }

    private static String show(@Nullable Object value) {
        if (value == null) {
            return "null";
        }
        String type = value.getClass().getSimpleName();
        if (value instanceof SortedSet || value instanceof SortedMap || size(value) < 0) {
            return "%s (%s)".formatted(shorten(value.toString()), type);
        }
        return "%s of size %d"
                .formatted(
                        value instanceof Map ? "a map" : value instanceof Collection ? "a collection" : type,
                        size(value));
    }

    private static int size(Object value) {
        if (value instanceof Collection<?> elements) {
            return elements.size();
        }
        return value instanceof Map<?, ?> map ? map.size() : value.getClass().isArray() ? Array.getLength(value) : -1;
    }
}
