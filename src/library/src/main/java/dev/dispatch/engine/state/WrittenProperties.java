package dev.dispatch.engine.state;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;
import tools.jackson.databind.jsontype.NamedType;

/**
 * The properties that a mapper writes for a type and for its subtypes. The constructor and {@link #find} throw an
 * {@link IllegalArgumentException} if the JSON is no plain object with plain values; the message has the reason.
 */
public final class WrittenProperties {

    /** {@code jsonNames} include the aliases. */
    public record Property(List<String> jsonNames, JavaType type, boolean isInEachSubtype) {}

    private final ObjectMapper mapper;
    private final String owner;
    private final Map<JavaType, List<BeanProperty>> bySubtype = new LinkedHashMap<>();

    public WrittenProperties(ObjectMapper mapper, JavaType type) {
        this.mapper = mapper;
        this.owner = type.getRawClass().getSimpleName();
        add(type);
    }

    private void add(JavaType type) {
        List<BeanProperty> properties = new ArrayList<>();
        bySubtype.put(type, properties);
        mapper.acceptJsonFormatVisitor(type, new JsonFormatVisitorWrapper.Base() {
            @Override
            public JsonObjectFormatVisitor expectObjectFormat(JavaType object) {
                return new JsonObjectFormatVisitor.Base(getContext()) {
                    @Override
                    public void property(BeanProperty property) {
                        // A member comes again for each of its aliases, and for each field that unwraps its class
                        if (properties.stream()
                                .noneMatch(known -> Objects.equals(known.getMember(), property.getMember())
                                        && !known.findAliases(mapper.serializationConfig())
                                                .isEmpty())) {
                            properties.add(property);
                        }
                    }

                    @Override
                    public void optionalProperty(BeanProperty property) {
                        property(property);
                    }
                };
            }
        });
        SerializationConfig config = mapper.serializationConfig();
        AnnotatedClass annotated = config.classIntrospectorInstance().introspectClassAnnotations(type);
        requireNoWrapper(annotated.getAnnotation(JsonTypeInfo.class));
        JsonFormat format = annotated.getAnnotation(JsonFormat.class);
        Assert.isTrue(format == null || format.shape() != JsonFormat.Shape.ARRAY, owner + " is written as an array");
        Stream.concat(
                        config.getSubtypeResolver().collectAndResolveSubtypesByClass(config, annotated).stream()
                                .map(NamedType::getType),
                        Stream.ofNullable(type.getRawClass().getPermittedSubclasses())
                                .flatMap(Stream::of))
                .filter(subtype -> type.isTypeOrSuperTypeOf(subtype)
                        && bySubtype.keySet().stream().noneMatch(known -> known.hasRawClass(subtype)))
                .forEachOrdered(subtype -> add(mapper.getTypeFactory().constructSpecializedType(type, subtype)));
    }

    /** Whether a type or one of its subtypes has properties. */
    public static boolean isObject(ObjectMapper mapper, JavaType type) {
        return !type.isTypeOrSubTypeOf(JsonNode.class)
                && new WrittenProperties(mapper, type).all().findAny().isPresent();
    }

    /** The type of the {@code @JsonValue} of an id or a like wrapper; otherwise the type itself. */
    public static JavaType storedAs(ObjectMapper mapper, JavaType type) {
        if (type.isEnumType() || BeanUtils.isSimpleValueType(type.getRawClass())) {
            return type;
        }
        ClassIntrospector classes = mapper.serializationConfig().classIntrospectorInstance();
        AnnotatedMember value = classes.introspectForSerialization(type, classes.introspectClassAnnotations(type))
                .findJsonValueAccessor();
        return value == null ? type : value.getType();
    }

    private static void requireNoWrapper(@Nullable JsonTypeInfo info) {
        Assert.isTrue(
                info == null || !info.include().name().startsWith("WRAPPER"), "@JsonTypeInfo puts it into a wrapper");
    }

    /** Finds a property by its name in Java. */
    public Property find(String name) {
        List<BeanProperty> named = all().filter(each -> hasName(each, name)).toList();
        Assert.notEmpty(named, () -> {
            String known = all().map(WrittenProperties::javaName).distinct().collect(Collectors.joining(", "));
            return known.isEmpty()
                    ? "the JSON of %s has no fields".formatted(owner)
                    : "the stored fields of %s are %s".formatted(owner, known);
        });
        BeanProperty first = named.getFirst();
        for (BeanProperty each : named) {
            Assert.isTrue(
                    each.getAnnotation(JsonFormat.class) == null && each.getAnnotation(JsonSerialize.class) == null,
                    name + " has a JSON format of its own");
            Assert.isTrue(
                    each.getType().equals(first.getType()) && each.getName().equals(first.getName()),
                    "the subtypes or unwrapped objects of %s store %s with different types or names"
                            .formatted(owner, name));
            requireNoWrapper(each.getAnnotation(JsonTypeInfo.class));
            JavaType content = each.getType().isMapLikeType() ? each.getType().getContentType() : each.getType();
            Assert.isTrue(
                    each.getAnnotation(JsonTypeInfo.class) == null || !content.isJavaLangObject(),
                    "@JsonTypeInfo may wrap it");
        }
        Stream<String> aliases = named.stream()
                .flatMap(each -> each.findAliases(mapper.serializationConfig()).stream())
                .map(PropertyName::getSimpleName);
        boolean isInEachSubtype = bySubtype.entrySet().stream()
                .filter(subtype -> subtype.getKey().isConcrete())
                .allMatch(subtype -> subtype.getValue().stream().anyMatch(each -> hasName(each, name)));
        return new Property(
                Stream.concat(Stream.of(first.getName()), aliases).distinct().toList(),
                first.getType(),
                isInEachSubtype);
    }

    private Stream<BeanProperty> all() {
        return bySubtype.values().stream().flatMap(List::stream);
    }

    /** A bean with the field {@code isActive} has the property {@code active}, so both names count. */
    private static boolean hasName(BeanProperty property, String name) {
        return javaName(property).equals(name) || withoutPrefix(property).equals(name);
    }

    /** The name of the component or field, or else that of the getter without its prefix. */
    private static String javaName(BeanProperty property) {
        String member = property.getMember().getName();
        boolean isField = ReflectionUtils.findField(property.getMember().getDeclaringClass(), member) != null;
        return isField ? member : withoutPrefix(property);
    }

    private static String withoutPrefix(BeanProperty property) {
        return StringUtils.uncapitalizeAsProperty(
                property.getMember().getName().replaceFirst("^(get|is)(?=\\p{Lu})", ""));
    }
}
