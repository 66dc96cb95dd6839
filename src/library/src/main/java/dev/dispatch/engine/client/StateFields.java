package dev.dispatch.engine.client;

import com.fasterxml.jackson.annotation.JsonAlias;
import dev.dispatch.engine.cluster.protocol.JsonField;
import dev.dispatch.engine.cluster.protocol.JsonField.Names;
import dev.dispatch.engine.shard.query.FieldValue;
import dev.dispatch.engine.shard.query.StateField;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.state.WrittenProperties;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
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
import tools.jackson.databind.node.ContainerNode;

/**
 * Translates the Java name of a field into a {@link JsonField}. It refuses each field that a shard could not compare as
 * Java does, because the query would silently give a wrong result. Thread-safe.
 *
 * <p>The caller describes the fields, because a shard runs no code of the application, and its owner may lack the bean.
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
            Year.class, new Time(JsonField.Type.NUMBER, Year::from),
            YearMonth.class, new Time(JsonField.Type.TEXT, YearMonth::from),
            Duration.class, new Time(JsonField.Type.DURATION, time -> Duration.ofHours(time.getHour())));

    // Their texts are out of order in a format that begins with the day, or has no padding
    private static final List<ZonedDateTime> SAMPLES = Stream.of(
                    "2026-12-31T09:30Z",
                    "2027-01-09T10:30Z",
                    "2027-01-10T13:00Z",
                    "2027-09-01T13:00Z",
                    "2027-10-01T13:00Z")
            .map(ZonedDateTime::parse)
            .toList();

    /** Their stored texts have no useful order. */
    private static final Set<Class<?>> UNORDERED = Set.of(Period.class, OffsetTime.class, ZoneOffset.class);

    private final ObjectMapper mapper;
    private final JavaType state;

    /**
     * @param type never a primitive
     * @param stored differs from the type if that has a {@code @JsonValue}
     */
    private record Found(JsonField field, Class<?> type, JavaType stored) {}

    StateFields(StateCodec<?> codec) {
        this.mapper = codec.mapper();
        this.state = codec.javaType();
    }

    /** @throws IllegalArgumentException if a query cannot sort by this field */
    JsonField forOrder(String path) {
        return withPathInErrors(path, found -> {
            Assert.isTrue(
                    isSortable(found),
                    "the JSON of this %s has no order; sort by a text, a number or a time in its usual format"
                            .formatted(found.type().getSimpleName()));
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
        boolean hasDefault = false;
        boolean endsInKeys = false;
        for (Deque<String> names = new ArrayDeque<>(List.of(path.split("\\.", -1))); !names.isEmpty(); ) {
            endsInKeys = hasKeys(type);
            if (endsInKeys) {
                Assert.isTrue(
                        !type.isMapLikeType() || type.getKeyType().hasRawClass(String.class),
                        "the keys of its map are no strings");
                type = valuesOf(type);
                // Unless fields of the values follow, the rest is one step. Only the stored keys tell what its dots
                // mean
                StringJoiner key = new StringJoiner(".").add(names.remove());
                while (!names.isEmpty() && !WrittenProperties.isObject(mapper, leafOf(type))) {
                    key.add(names.remove());
                    type = hasKeys(type) ? valuesOf(type) : type;
                }
                steps.add(new Names(List.of(key.toString())));
                hasDefault = false;
            } else {
                WrittenProperties.Property property = new WrittenProperties(mapper, type).find(names.remove());
                steps.add(new Names(property.jsonNames()));
                type = property.type();
                // A subtype that never had the field must not pass for one with the value 0
                hasDefault = type.isPrimitive() && property.isInEachSubtype();
            }
            type = type.isReferenceType() ? type.getContentType() : type;
            Assert.isTrue(
                    !hasKeys(type) || mapper.serializationConfig().getDefaultTyper(type) == null,
                    "default typing may wrap it");
        }
        JavaType stored = WrittenProperties.storedAs(mapper, type);
        FieldValue ifAbsent = !hasDefault || type.hasRawClass(char.class)
                ? FieldValue.NULL
                : type.hasRawClass(boolean.class) ? FieldValue.FALSE : FieldValue.of(0);
        Time time = timeOf(stored);
        JsonField.Type strings =
                time != null ? time.type() : isNumber(boxed(stored)) ? JsonField.Type.NUMBER : JsonField.Type.TEXT;
        return new Found(
                new JsonField(steps, endsInKeys, strings, constantsOf(boxed(stored)), ifAbsent), boxed(type), stored);
    }

    private static boolean hasKeys(JavaType type) {
        return type.isMapLikeType() || isUntyped(type.getRawClass());
    }

    private JavaType valuesOf(JavaType keyed) {
        JavaType values = keyed.isMapLikeType() ? keyed.getContentType() : mapper.constructType(Object.class);
        return values.isReferenceType() ? values.getContentType() : values;
    }

    private JavaType leafOf(JavaType type) {
        return type.isMapLikeType() ? leafOf(valuesOf(type)) : type;
    }

    private static Class<?> boxed(JavaType type) {
        return ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
    }

    private static @Nullable Time timeOf(JavaType type) {
        return TIMES.get(
                type.isTypeOrSubTypeOf(Date.class) || type.isTypeOrSubTypeOf(Calendar.class)
                        ? Date.class
                        : type.getRawClass());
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
        JavaType type = found.stored();
        Time time = timeOf(type);
        Stream<?> samples = time != null
                ? SAMPLES.stream().map(time.sample())
                : Stream.ofNullable(boxed(type).getEnumConstants()).flatMap(Stream::of);
        List<FieldValue> values = samples.map(sample -> valueOf(found, sample)).toList();
        if (!values.isEmpty()) {
            return !values.contains(FieldValue.COMPOSITE)
                    && values.equals(values.stream().sorted().toList());
        }
        // For example a version, whose 1.10 comes after 1.9
        boolean hasOwnOrder = type.hasRawClass(String.class)
                && Comparable.class.isAssignableFrom(found.type())
                && found.type() != String.class
                && Stream.of(found.type().getDeclaredFields())
                                .filter(each -> !Modifier.isStatic(each.getModifiers()))
                                .count()
                        > 1;
        return !hasOwnOrder
                && !UNORDERED.contains(type.getRawClass())
                && !type.isContainerType()
                && !type.isTypeOrSubTypeOf(ContainerNode.class)
                && !WrittenProperties.isObject(mapper, type);
    }

    private List<Names> constantsOf(Class<?> type) {
        List<Enum<?>> constants = type.getEnumConstants() instanceof Enum<?>[] all ? List.of(all) : List.of();
        List<String> written = constants.stream()
                .map(each -> mapper.valueToTree(each).asString(""))
                .toList();
        return constants.stream()
                .map(constant -> spellingsOf(constant, written))
                .toList();
    }

    /** The spelling that is written today wins over the equal name or alias of another constant. */
    private static Names spellingsOf(Enum<?> constant, List<String> written) {
        List<String> spellings = new ArrayList<>(List.of(constant.name()));
        Stream.ofNullable(ReflectionUtils.findField(constant.getDeclaringClass(), constant.name()))
                .flatMap(field -> Stream.ofNullable(field.getAnnotation(JsonAlias.class)))
                .forEach(alias -> spellings.addAll(List.of(alias.value())));
        spellings.removeAll(written);
        spellings.add(written.get(constant.ordinal()));
        return new Names(spellings);
    }
}
