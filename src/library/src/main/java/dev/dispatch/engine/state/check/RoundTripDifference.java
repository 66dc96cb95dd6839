package dev.dispatch.engine.state.check;

import dev.dispatch.engine.state.exact.ReadReport;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A value of a state that would change in a round trip through JSON.
 *
 * @param field the innermost field that has the value
 * @param fault what {@link TypeFaults} says about a value that is refused even if it comes back equal
 */
public record RoundTripDifference(
        String path,
        @Nullable Field field,
        @Nullable Object value,
        @Nullable Object copy,
        @Nullable String fault) {

    RoundTripDifference(@Nullable Object value, @Nullable Object copy) {
        this("", null, value, copy, null);
    }

    RoundTripDifference in(Field outer) {
        return new RoundTripDifference("." + outer.getName() + path, field == null ? outer : field, value, copy, fault);
    }

    RoundTripDifference at(@Nullable Object key) {
        return new RoundTripDifference(
                "[" + ReadReport.shorten(String.valueOf(key)) + "]" + path, field, value, copy, fault);
    }

    public String describe(Refusals refusals) {
        String place = path.isEmpty() ? "it" : ReadReport.shorten(path);
        return fault != null
                ? place + " " + fault
                : "%s would come back as %s instead of %s. %s"
                        .formatted(place, show(copy), show(value), remedy(refusals));
    }

    private String remedy(Refusals refusals) {
        if (value instanceof SortedSet || value instanceof SortedMap) {
            return "Use the natural order, or sort in the constructor";
        }
        if (value != null && copy != null && value.getClass() != copy.getClass() && size(value) < 0) {
            return Refusals.isForeign(value.getClass())
                    ? refusals.forClass(value.getClass())
                    : "Declare the field with its exact type, or name the subtypes with @JsonTypeInfo";
        }
        if (copy != null && (value instanceof Temporal || value instanceof Date || value instanceof Calendar)) {
            return "Use a type of java.time, without a format or serializer that changes it. Annotate the field with @JsonProperty if the class sets it by itself";
        }
        return field == null ? Refusals.CHANGED_VALUE : refusals.forField(field);
    }

    private static String show(@Nullable Object value) {
        if (value == null) {
            return "null";
        }
        String type = value.getClass().getSimpleName();
        if (value instanceof SortedSet || value instanceof SortedMap || size(value) < 0) {
            return "%s (%s)".formatted(ReadReport.shorten(value.toString()), type);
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
