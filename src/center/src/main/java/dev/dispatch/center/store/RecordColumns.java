package dev.dispatch.center.store;

import dev.dispatch.grid.sql.StoreException;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The columns of a table that hold a record, one for each component. A new component needs a column of its name in a
 * migration.
 */
final class RecordColumns {
    private final List<RecordComponent> components;
    private final Constructor<?> constructor;

    RecordColumns(Class<?> type) {
        this.components = List.of(type.getRecordComponents());
        this.constructor = BeanUtils.getResolvableConstructor(type);
    }

    List<String> names() {
        return components.stream()
                .map(component -> columnName(component) + (component.getType() == Duration.class ? "_millis" : ""))
                .toList();
    }

    private static String columnName(RecordComponent component) {
        return JdbcUtils.convertPropertyNameToUnderscoreName(component.getName());
    }

    /** What the columns hold for a record. */
    Stream<@Nullable Object> values(Object record) {
        return components.stream().map(component -> value(component, record));
    }

    private static @Nullable Object value(RecordComponent component, Object record) {
        Object value = ReflectionUtils.invokeMethod(component.getAccessor(), record);
        if (value instanceof Duration duration) {
            return duration.toMillis();
        }
        return value instanceof Enum<?> constant ? constant.name() : value;
    }

    /** Reads a record whose columns begin at a place. */
    Object read(ResultSet row, int first) throws SQLException {
        @Nullable Object[] values = new Object[components.size()];
        for (int place = 0; place < values.length; place++) {
            values[place] = value(components.get(place).getType(), row, first + place);
        }
        return BeanUtils.instantiateClass(constructor, values);
    }

    private static @Nullable Object value(Class<?> type, ResultSet row, int column) throws SQLException {
        if (type == Duration.class) {
            return Duration.ofMillis(row.getLong(column));
        }
        return type.isEnum() ? constant(type, row.getString(column)) : JdbcUtils.getResultSetValue(row, column, type);
    }

    private static Object constant(Class<?> type, String name) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> ((Enum<?>) constant).name().equals(name))
                .findFirst()
                .orElseThrow(() -> new StoreException("Unknown %s %s".formatted(type.getSimpleName(), name), true));
    }

    /**
     * The settings {@code PREFIX_COMPONENT} in which two records differ, with their values; empty if they are equal.
     */
    String differences(String prefix, Object present, Object former) {
        return components.stream()
                .filter(component -> !setting(component, present).equals(setting(component, former)))
                .map(component -> "%s_%s is %s and was %s"
                        .formatted(
                                prefix,
                                columnName(component).toUpperCase(Locale.ROOT),
                                setting(component, present),
                                setting(component, former)))
                .collect(Collectors.joining(", "));
    }

    private static String setting(RecordComponent component, Object record) {
        return value(component, record) + (component.getType() == Duration.class ? "ms" : "");
    }
}
