package dev.dispatch.engine.call;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.dispatch.engine.cluster.protocol.JsonField;
import dev.dispatch.engine.cluster.protocol.JsonField.Names;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.grid.roster.FieldValue;
import dev.dispatch.grid.roster.StateField;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;

/**
 * Finds out where and how the JSON of a state has a field that a query names in Java. It refuses each field that a
 * roster could not compare correctly, because the query would silently give a wrong result. Thread-safe.
 */
final class StateFields {

    private static final Set<Class<?>> INSTANTS =
            Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class, Date.class);

    // As texts, these two are in the wrong order in a format that begins with the day, or has no padding
    private static final ZonedDateTime EARLIER = ZonedDateTime.parse("2026-12-31T09:30:00Z");
    private static final ZonedDateTime LATER = ZonedDateTime.parse("2027-01-01T13:00:00Z");

    /** Makes a sample of each type of time, to check the format of the application's mapper. */
    private static final Map<Class<?>, Function<ZonedDateTime, Object>> TIMES = Map.of(
            Instant.class, ZonedDateTime::toInstant,
            OffsetDateTime.class, ZonedDateTime::toOffsetDateTime,
            ZonedDateTime.class, time -> time,
            Date.class, time -> Date.from(time.toInstant()),
            LocalDateTime.class, ZonedDateTime::toLocalDateTime,
            LocalDate.class, ZonedDateTime::toLocalDate,
            LocalTime.class, ZonedDateTime::toLocalTime,
            Duration.class, time -> Duration.ofHours(time.getHour()));

    private final ObjectMapper mapper;
    private final JavaType state;

    private record Found(JsonField field, JavaType type) {}

    StateFields(StateCodec<?> codec) {
        this.mapper = codec.mapper();
        this.state = codec.javaType();
    }

    /** @throws IllegalArgumentException if a query cannot use this field */
    JsonField find(String path) {
        return resolve(path).field();
    }

    /** @throws IllegalArgumentException also if the value does not fit the field */
    StateField.Match match(String path, @Nullable Object value) {
        Found found = resolve(path);
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(found.type().getRawClass());
        boolean fits = isUntyped(found.type())
                || (value == null ? !found.type().isPrimitive() : type.isInstance(value))
                || (value instanceof Number && Number.class.isAssignableFrom(type));
        FieldValue wanted = found.field().parse(mapper.writeValueAsBytes(value));
        if (!fits || (value != null && wanted.equals(FieldValue.NULL))) {
            throw refusal(
                    path,
                    "it has the type %s, which cannot be compared with %s"
                            .formatted(
                                    nameOf(found.type()),
                                    value == null
                                            ? "null"
                                            : "a " + value.getClass().getSimpleName()));
        }
        return new StateField.Match(found.field(), wanted);
    }

    private Found resolve(String path) {
        if (mapper.isEnabled(SerializationFeature.WRAP_ROOT_VALUE)) {
            throw refusal(path, "the JsonMapper wraps root values");
        }
        List<Names> steps = new ArrayList<>();
        JavaType type = state;
        for (String name : path.split("\\.", -1)) {
            if (type.isMapLikeType() || isUntyped(type)) {
                steps.add(new Names(List.of(name)));
                type = type.isMapLikeType() ? type.getContentType() : type;
            } else {
                BeanProperty property = property(path, type, name);
                steps.add(namesOf(property));
                type = property.getType();
            }
            type = type.isReferenceType() ? type.getContentType() : type;
        }
        if (type.isContainerType() || !propertiesOf(path, type, new HashSet<>()).isEmpty()) {
            throw refusal(path, "it is a %s, and not a single value".formatted(nameOf(type)));
        }
        JsonField field = new JsonField(steps, typeOf(type), constantsOf(type));
        requireSortableTimes(path, field, type);
        return new Found(field, type);
    }

    private static boolean isUntyped(JavaType type) {
        return type.isJavaLangObject() || type.isTypeOrSubTypeOf(JsonNode.class);
    }

    // Properties

    private BeanProperty property(String path, JavaType owner, String name) {
        List<BeanProperty> all = propertiesOf(path, owner, new HashSet<>());
        List<BeanProperty> named =
                all.stream().filter(each -> javaName(each).equals(name)).toList();
        if (named.isEmpty()) {
            String known = all.stream().map(StateFields::javaName).distinct().collect(Collectors.joining(", "));
            throw refusal(path, nameOf(owner) + (all.isEmpty() ? " has no fields" : " has only " + known));
        }
        BeanProperty first = named.get(0);
        for (BeanProperty each : named) {
            if (each.getAnnotation(JsonFormat.class) != null || each.getAnnotation(JsonSerialize.class) != null) {
                throw refusal(path, "%s has a JSON format of its own".formatted(name));
            }
            if (!each.getType().equals(first.getType())) {
                throw refusal(path, "the subtypes of %s give %s different types".formatted(nameOf(owner), name));
            }
            requireNoWrapper(path, each.getAnnotation(JsonTypeInfo.class));
        }
        return first;
    }

    /** The properties that the mapper writes for a type and for its subtypes. */
    private List<BeanProperty> propertiesOf(String path, JavaType type, Set<Class<?>> visited) {
        List<BeanProperty> properties = new ArrayList<>();
        if (isUntyped(type) || type.isEnumType() || !visited.add(type.getRawClass())) {
            return properties;
        }
        mapper.acceptJsonFormatVisitor(type, new JsonFormatVisitorWrapper.Base() {
            @Override
            public JsonObjectFormatVisitor expectObjectFormat(JavaType object) {
                return new JsonObjectFormatVisitor.Base(getContext()) {
                    @Override
                    public void property(BeanProperty property) {
                        properties.add(property);
                    }

                    @Override
                    public void optionalProperty(BeanProperty property) {
                        properties.add(property);
                    }
                };
            }
        });
        SerializationConfig config = mapper.serializationConfig();
        AnnotatedClass annotated = config.classIntrospectorInstance().introspectClassAnnotations(type);
        requireNoWrapper(path, annotated.getAnnotation(JsonTypeInfo.class));
        JsonFormat format = annotated.getAnnotation(JsonFormat.class);
        if (format != null && format.shape() == JsonFormat.Shape.ARRAY) {
            throw refusal(path, nameOf(type) + " is written as an array");
        }
        Stream.concat(
                        config.getSubtypeResolver().collectAndResolveSubtypesByClass(config, annotated).stream()
                                .map(subtype -> subtype.getType()),
                        Stream.ofNullable(type.getRawClass().getPermittedSubclasses())
                                .flatMap(Stream::of))
                .forEach(subtype -> properties.addAll(propertiesOf(path, mapper.constructType(subtype), visited)));
        return properties;
    }

    private void requireNoWrapper(String path, @Nullable JsonTypeInfo info) {
        if (info != null && info.include().name().startsWith("WRAPPER")) {
            throw refusal(path, "@JsonTypeInfo puts it into a wrapper");
        }
    }

    /** The name of the component or field, or that of the getter without its prefix. */
    private static String javaName(BeanProperty property) {
        String member = property.getMember().getName();
        boolean isField = ReflectionUtils.findField(property.getMember().getDeclaringClass(), member) != null;
        return isField ? member : StringUtils.uncapitalizeAsProperty(member.replaceFirst("^(get|is)(?=\\p{Lu})", ""));
    }

    private Names namesOf(BeanProperty property) {
        return new Names(Stream.concat(
                        Stream.of(property.getName()),
                        property.findAliases(mapper.serializationConfig()).stream()
                                .map(PropertyName::getSimpleName))
                .toList());
    }

    // Values

    private static JsonField.Type typeOf(JavaType type) {
        if (type.isPrimitive()) {
            return JsonField.Type.PRIMITIVE;
        }
        if (INSTANTS.contains(type.getRawClass())) {
            return JsonField.Type.INSTANT;
        }
        return type.hasRawClass(Duration.class) ? JsonField.Type.DURATION : JsonField.Type.PLAIN;
    }

    private List<Names> constantsOf(JavaType type) {
        return Stream.ofNullable(type.getRawClass().getEnumConstants())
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

    private void requireSortableTimes(String path, JsonField field, JavaType type) {
        Function<ZonedDateTime, Object> sample = TIMES.get(type.getRawClass());
        if (sample != null) {
            FieldValue earlier = field.parse(mapper.writeValueAsBytes(sample.apply(EARLIER)));
            FieldValue later = field.parse(mapper.writeValueAsBytes(sample.apply(LATER)));
            if (earlier.compareTo(later) >= 0) {
                throw refusal(
                        path, "the JsonMapper writes a %s in a format that cannot be compared".formatted(nameOf(type)));
            }
        }
    }

    private static String nameOf(JavaType type) {
        return type.getRawClass().getSimpleName();
    }

    private IllegalArgumentException refusal(String path, String reason) {
        return new IllegalArgumentException(
                "A query cannot use the field '%s' of %s: %s".formatted(path, nameOf(state), reason));
    }
}
