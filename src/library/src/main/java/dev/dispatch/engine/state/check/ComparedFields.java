package dev.dispatch.engine.state.check;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import dev.dispatch.engine.state.exact.PropertyNames;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Records which Java fields must survive a round trip through JSON, for each class that Jackson writes property by
 * property.
 */
public final class ComparedFields extends ValueSerializerModifier {
    /**
     * A field that the application has not excluded on purpose.
     *
     * @param accessor what Jackson writes for the field, if anything
     * @param excludedInside the {@linkplain PropertyNames#normalize normalized} names that an annotation on the field
     *     excludes from its value
     */
    record ComparedField(
            Field field, String normalizedName, @Nullable AnnotatedMember accessor, Set<String> excludedInside) {}

    private static final ClassValue<Optional<List<ComparedField>>> ALL_FIELDS = new ClassValue<>() {
        @Override
        protected Optional<List<ComparedField>> computeValue(Class<?> type) {
            return allFields(type);
        }
    };

    private final Map<Class<?>, List<ComparedField>> classes = new ConcurrentHashMap<>();

    private volatile boolean skipsFields;

    /** Whether any class that was written so far has a field that is not compared. */
    public boolean skipsFields() {
        return skipsFields;
    }

    /**
     * Returns null if the class cannot be compared by its fields, because its module hides them, or because it has its
     * own serializer and {@code equals}.
     */
    @Nullable
    List<ComparedField> of(Class<?> type) {
        List<ComparedField> kept = classes.get(type);
        return kept != null ? kept : ALL_FIELDS.get(type).orElse(null);
    }

    static boolean hasEquals(Class<?> type) {
        return Stream.of(type.getMethods())
                .anyMatch(
                        method -> ReflectionUtils.isEqualsMethod(method) && method.getDeclaringClass() != Object.class);
    }

    private static Optional<List<ComparedField>> allFields(Class<?> type) {
        // The equals of a record compares arrays by identity
        if (type.isArray() || type.getName().startsWith("java.") || (hasEquals(type) && !type.isRecord())) {
            return Optional.empty();
        }
        List<ComparedField> kept = new ArrayList<>();
        ReflectionUtils.doWithFields(
                type,
                field -> kept.add(new ComparedField(field, PropertyNames.normalize(field.getName()), null, Set.of())),
                ComparedFields::isData);
        return kept.stream().allMatch(each -> each.field().trySetAccessible()) ? Optional.of(kept) : Optional.empty();
    }

    /** Compilers make fields with a dollar sign, as for Kotlin's lazy properties. */
    private static boolean isData(Field field) {
        return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !field.getName().contains("$");
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> writers) {
        if (bean.getBeanClass().getName().startsWith("java.")) {
            return writers; // their fields are internals, also if a flag of the JVM has opened them
        }
        AnnotatedClass type = bean.getClassInfo();
        Set<String> excluded = excluded(config, type);
        JsonIncludeProperties.Value inclusions = config.getDefaultPropertyInclusions(bean.getBeanClass(), type);
        Set<String> included = inclusions == null ? null : inclusions.getIncluded();
        List<ComparedField> kept = new ArrayList<>();
        for (AnnotatedField field : type.fields()) {
            String normalizedName = PropertyNames.normalize(field.getName());
            BeanPropertyDefinition property = bean.get().findProperties().stream()
                    .filter(each -> each.getInternalName().equals(field.getName()))
                    .findAny()
                    .orElse(null);
            String name = property == null ? field.getName() : property.getName();
            if (!isData(field.getAnnotated())
                    || excluded.contains(normalizedName)
                    || excluded.contains(PropertyNames.normalize(name))
                    || (included != null && !included.contains(name))
                    || hasIgnoredType(config, field)) {
                continue;
            }
            if (!field.getAnnotated().trySetAccessible()) {
                skipsFields = true;
                return writers;
            }
            AnnotatedMember accessor = property == null ? null : property.getAccessor();
            kept.add(new ComparedField(
                    field.getAnnotated(),
                    normalizedName,
                    accessor,
                    normalize(config.getAnnotationIntrospector()
                            .findPropertyIgnoralByName(config, accessor == null ? field : accessor))));
        }
        List<Field> all = new ArrayList<>();
        ReflectionUtils.doWithFields(bean.getBeanClass(), all::add, field -> !Modifier.isStatic(field.getModifiers()));
        if (kept.stream().filter(field -> field.excludedInside().isEmpty()).count() < all.size()) {
            skipsFields = true;
        }
        classes.put(bean.getBeanClass(), List.copyOf(kept));
        return writers;
    }

    private static Set<String> excluded(SerializationConfig config, AnnotatedClass type) {
        Set<String> excluded = new HashSet<>(normalize(config.getDefaultPropertyIgnorals(type.getRawType(), type)));
        for (AnnotatedField field : type.fields()) {
            if (isExcluded(config, field)) {
                excluded.add(PropertyNames.normalize(field.getName()));
            }
        }
        for (AnnotatedMethod method : type.memberMethods()) {
            if (isExcluded(config, method)) {
                excluded.add(PropertyNames.normalize(method.getName()));
                excluded.add(PropertyNames.withoutPrefix(method.getName()));
            }
        }
        return excluded;
    }

    private static boolean isExcluded(SerializationConfig config, AnnotatedMember member) {
        AnnotationIntrospector annotations = config.getAnnotationIntrospector();
        AnnotationIntrospector.ReferenceProperty reference = annotations.findReferenceType(config, member);
        return annotations.hasIgnoreMarker(config, member)
                || annotations.findInjectableValue(config, member) != null
                || (reference != null && reference.isBackReference());
    }

    private static boolean hasIgnoredType(SerializationConfig config, AnnotatedField field) {
        AnnotatedClass type = config.classIntrospectorInstance().introspectClassAnnotations(field.getType());
        return Boolean.TRUE.equals(config.getConfigOverride(field.getRawType()).getIsIgnoredType())
                || Boolean.TRUE.equals(config.getAnnotationIntrospector().isIgnorableType(config, type));
    }

    private static Set<String> normalize(JsonIgnoreProperties.@Nullable Value ignored) {
        return ignored == null
                ? Set.of()
                : ignored.getIgnored().stream().map(PropertyNames::normalize).collect(Collectors.toUnmodifiableSet());
    }
}
