package dev.dispatch.engine.call;

import com.fasterxml.jackson.annotation.JsonAlias;
import dev.dispatch.engine.cluster.protocol.JsonField;
import dev.dispatch.engine.cluster.protocol.JsonField.Names;
import dev.dispatch.engine.model.query.FieldValue;
import dev.dispatch.engine.model.query.StateField;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.state.WrittenProperties;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;

/**
 * Translates the Java name of a field into a {@link JsonField}. It refuses each field that a roster could not compare
 * as Java does, because the query would silently give a wrong result. Thread-safe.
 *
 * <p>The caller describes the fields, because a roster runs no code of the application, and its owner may lack the
 * bean.
 */
final class StateFields {

    /** A type of time, with a function that makes samples for a check of the application's format. */
    private record Time(JsonField.Type type, Function<ZonedDateTime, Object> sample) {}

    private static final Map<Class<?>, Time> TIMES = Map.of(
            Instant.class, new Time(JsonField.Type.INSTANT, ZonedDateTime::toInstant),
            OffsetDateTime.class, new Time(JsonField.Type.ZONED_TIME, ZonedDateTime::toOffsetDateTime),
            ZonedDateTime.class, new Time(JsonField.Type.ZONED_TIME, time -> time),
            Date.class, new Time(JsonField.Type.ZONED_TIME, time -> Date.from(time.toInstant())),
            LocalDateTime.class, new Time(JsonField.Type.LOCAL_DATE_TIME, ZonedDateTime::toLocalDateTime),
            LocalDate.class, new Time(JsonField.Type.LOCAL_DATE, ZonedDateTime::toLocalDate),
            LocalTime.class, new Time(JsonField.Type.TEXT, ZonedDateTime::toLocalTime),
            Duration.class, new Time(JsonField.Type.DURATION, time -> Duration.ofHours(time.getHour())));

    // As texts, these two are in the wrong order in a format that begins with the day, or has no padding
    private static final ZonedDateTime EARLIER = ZonedDateTime.parse("2026-12-31T09:30:00Z");
    private static final ZonedDateTime LATER = ZonedDateTime.parse("2027-01-01T13:00:00Z");

    private static final Set<Class<?>> SORTED_AS_WRITTEN = Set.of(String.class, Character.class, Boolean.class);

    private final ObjectMapper mapper;
    private final JavaType state;

    /** The class is that of the wrapper if the field is a primitive. */
    private record Found(JsonField field, Class<?> type) {}

    StateFields(StateCodec<?> codec) {
        this.mapper = codec.mapper();
        this.state = codec.javaType();
    }

    /** @throws IllegalArgumentException if a query cannot sort by this field */
    JsonField forOrder(String path) {
        return withPathInErrors(path, found -> {
            Assert.isTrue(
                    isSortable(found),
                    "a query sorts only by texts, numbers, booleans, enums and times in their usual formats, and not by this "
                            + found.type().getSimpleName());
            return found.field();
        });
    }

    /** @throws IllegalArgumentException if a query cannot compare this field with this value */
    StateField.Match match(String path, @Nullable Object given) {
        Object value = given instanceof Optional<?> optional ? optional.orElse(null) : given;
        return withPathInErrors(path, found -> {
            Class<?> type = found.type();
            if (value != null && !isUntyped(type) && !(value instanceof Number && isNumber(type))) {
                Assert.isInstanceOf(
                        type, value, () -> "its type is %s, but that of the value is".formatted(type.getSimpleName()));
            }
            FieldValue wanted = valueOf(found, value);
            Assert.isTrue(
                    !wanted.equals(FieldValue.COMPOSITE),
                    "the value is stored as an object or a list; name a field within it, or compare it with null");
            return new StateField.Match(found.field(), wanted);
        });
    }

    private <T> T withPathInErrors(String path, Function<Found, T> use) {
        try {
            return use.apply(resolve(path));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "A query cannot use the field '%s' of %s: %s"
                            .formatted(path, state.getRawClass().getSimpleName(), e.getMessage()),
                    e);
        }
    }

    private Found resolve(String path) {
        Assert.isTrue(!mapper.isEnabled(SerializationFeature.WRAP_ROOT_VALUE), "the JsonMapper wraps root values");
        List<Names> steps = new ArrayList<>();
        JavaType type = state;
        boolean isInEachSubtype = false;
        for (String name : path.split("\\.", -1)) {
            isInEachSubtype = false;
            if (type.isMapLikeType()) {
                Assert.isTrue(type.getKeyType().hasRawClass(String.class), "the keys of its map are no strings");
                steps.add(new Names(List.of(name)));
                type = type.getContentType();
            } else if (isUntyped(type.getRawClass())) {
                steps.add(new Names(List.of(name)));
            } else {
                WrittenProperties.Property property = new WrittenProperties(mapper, type).find(name);
                steps.add(new Names(property.jsonNames()));
                type = property.type();
                isInEachSubtype = property.isInEachSubtype();
            }
            type = type.isReferenceType() ? type.getContentType() : type;
        }
        Class<?> boxed = ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
        // A subtype that never had the field must not pass for one with the value 0
        boolean hasDefault = type.isPrimitive() && isInEachSubtype && boxed != Character.class;
        FieldValue ifAbsent =
                !hasDefault ? FieldValue.NULL : boxed == Boolean.class ? FieldValue.FALSE : FieldValue.of(0);
        Time time = TIMES.get(boxed);
        JsonField.Type strings =
                time != null ? time.type() : isNumber(boxed) ? JsonField.Type.NUMBER : JsonField.Type.TEXT;
        return new Found(new JsonField(steps, strings, constantsOf(boxed), ifAbsent), boxed);
    }

    private static boolean isUntyped(Class<?> type) {
        return type == Object.class || JsonNode.class.isAssignableFrom(type);
    }

    private static boolean isNumber(Class<?> type) {
        return Number.class.isAssignableFrom(type);
    }

    private FieldValue valueOf(Found found, @Nullable Object value) {
        return found.field().parse(mapper.writeValueAsBytes(value));
    }

    private boolean isSortable(Found found) {
        Class<?> type = found.type();
        Time time = TIMES.get(type);
        if (time != null) {
            return valueOf(found, time.sample().apply(EARLIER))
                            .compareTo(valueOf(found, time.sample().apply(LATER)))
                    < 0;
        }
        if (type.isEnum()) {
            return Stream.of(type.getEnumConstants())
                    .noneMatch(constant -> valueOf(found, constant).equals(FieldValue.COMPOSITE));
        }
        return isNumber(type) || isUntyped(type) || SORTED_AS_WRITTEN.contains(type);
    }

    private List<Names> constantsOf(Class<?> type) {
        return Stream.ofNullable(type.getEnumConstants())
                .flatMap(Stream::of)
                .map(constant -> spellingsOf((Enum<?>) constant))
                .toList();
    }

    private Names spellingsOf(Enum<?> constant) {
        List<String> spellings =
                new ArrayList<>(List.of(mapper.valueToTree(constant).asString(""), constant.name()));
        Stream.ofNullable(ReflectionUtils.findField(constant.getDeclaringClass(), constant.name()))
                .flatMap(field -> Stream.ofNullable(field.getAnnotation(JsonAlias.class)))
                .forEach(alias -> spellings.addAll(List.of(alias.value())));
        return new Names(spellings);
    }
}
