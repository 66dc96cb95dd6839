package dev.dispatch.engine.state.check;

import dev.dispatch.engine.state.exact.ReadReport;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.ValueInstantiationException;

/**
 * Says what to change in a class that Jackson cannot keep. The warnings at the start and the refusals of values give
 * the same advice.
 */
public final class Remedies {
    private static final Pattern FLAG = Pattern.compile("is\\p{Lu}.*");

    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.";

    private static final String KOTLIN_MODULE = "Add tools.jackson.module:jackson-module-kotlin to the mapper";
    private static final String LOMBOK_CONFIG =
            "add lombok.jacksonized.jacksonVersion += 3 to lombok.config (Lombok 1.18.44 or later)";

    private final boolean hasKotlinModule;

    public Remedies(ObjectMapper mapper) {
        hasKotlinModule = mapper.deserializationConfig().getAnnotationIntrospector().allIntrospectors().stream()
                .anyMatch(each -> each.getClass().getName().startsWith("tools.jackson.module.kotlin."));
    }

    /** For a failure that names a type. */
    String forDefinition(InvalidDefinitionException failure) {
        Class<?> type = failure.getType().getRawClass();
        return failure.getOriginalMessage().contains("Key deserializer") ? forKey(type) : forClass(type);
    }

    private static String forKey(Class<?> type) {
        return type.getName().startsWith("java.")
                ? "%s cannot be the key of a map. Use a String instead".formatted(type.getSimpleName())
                : "As the key of a map, %s needs a @JsonValue that returns a String, and a @JsonCreator that takes it"
                        .formatted(type.getSimpleName());
    }

    /** For a class that Jackson cannot create. */
    String forClass(Class<?> type) {
        String name = type.getSimpleName();
        if (isForeign(type)) {
            return forForeign(type);
        }
        for (Class<?> annotation : ignoredAnnotations(Stream.of(type.getAnnotations()))) {
            if (annotation.getSimpleName().equals("JsonDeserialize")) {
                return forAnnotation(annotation, name, true);
            }
        }
        if (Modifier.isAbstract(type.getModifiers())) {
            return forAbstract(type);
        }
        if (KotlinDetector.isKotlinType(type)) {
            return hasKotlinModule
                    ? "Declare the properties of %s in its primary constructor".formatted(name)
                    : KOTLIN_MODULE;
        }
        if (ClassUtils.getStaticMethod(type, "builder") != null) {
            return "Make %s a record, or annotate it with Lombok's @Jacksonized and %s".formatted(name, LOMBOK_CONFIG);
        }
        if (Stream.of(type.getConstructors()).anyMatch(Remedies::lacksParameterNames)) {
            return "Make %s a record, or compile it with -parameters".formatted(name);
        }
        return forRenamedFlag(type)
                .orElse("Make %s a record, or give it a public constructor with all fields".formatted(name));
    }

    /** Whether the class belongs to a library that Jackson 3 does not know by itself. */
    static boolean isForeign(Class<?> type) {
        return isOfJackson2(type) || type.getName().startsWith("kotlin.");
    }

    private String forForeign(Class<?> type) {
        String name = type.getName();
        if (isOfJackson2(type)) {
            return "%s belongs to Jackson 2, but Dispatch uses Jackson 3. Declare the field as %s"
                    .formatted(type.getSimpleName(), successorOf(type));
        }
        if (name.equals("kotlin.time.Duration")) {
            return "Use java.time.Duration, or enable KotlinFeature.UseJavaDurationConversion in the KotlinModule";
        }
        return hasKotlinModule || name.startsWith("kotlin.time.") || name.startsWith("kotlin.uuid.")
                ? "Use a type of Java instead, or register a serializer and a deserializer for it"
                : KOTLIN_MODULE;
    }

    private static String forAbstract(Class<?> type) {
        return type.getName().startsWith("java.")
                ? "%s is abstract. Declare a concrete type, or mark the field with @JsonIgnore"
                        .formatted(type.getSimpleName())
                : "%s is abstract, and the JSON names no subtype. Annotate it with @JsonTypeInfo(use = Id.SIMPLE_NAME)%s"
                        .formatted(type.getSimpleName(), type.isSealed() ? "" : " and @JsonSubTypes");
    }

    /** For a class that Jackson can create, but not from the JSON that it has written. */
    private String forMismatch(Class<?> type, RuntimeException failure) {
        if (lacksKotlinModule(type)) {
            return KOTLIN_MODULE;
        }
        // Kotlin's module throws this if the JSON lacks a parameter of the constructor
        if (hasKotlinModule && failure.getClass().getSimpleName().equals("KotlinInvalidNullException")) {
            return "Annotate the field with @JsonProperty, because Jackson skips a private or internal one";
        }
        return forRenamedFlag(type).orElse("Use a value that Jackson can read, or mark the field with @JsonIgnore");
    }

    /** Jackson ignores a constructor whose only parameter is such a flag. */
    private Optional<String> forRenamedFlag(Class<?> type) {
        return Stream.of(type.getDeclaredFields())
                .filter(Remedies::isRenamedByGetter)
                .findFirst()
                .map(this::forField);
    }

    /** For a field whose value does not come back. */
    String forField(Field field) {
        Class<?> owner = field.getDeclaringClass();
        if (isForeign(owner)) {
            return forForeign(owner);
        }
        if (lacksKotlinModule(owner)) {
            return KOTLIN_MODULE;
        }
        if (isRenamedByGetter(field)) { // the getter and the JSON then stay as they are
            return "Rename the field %s to %s, also in the constructor"
                    .formatted(
                            field.getName(),
                            StringUtils.uncapitalize(field.getName().substring(2)));
        }
        return mayBeSkipped(field)
                ? "Annotate the field with @JsonProperty, or exclude it with @JsonIgnore"
                : forChangedValue();
    }

    /** For a time that comes back as another. A field that Jackson skips may get a new one from its initializer. */
    static String forTime(@Nullable Field field) {
        String advice = "Use a type of java.time, without a format or serializer that changes it";
        return field != null && mayBeSkipped(field)
                ? "Annotate the field with @JsonProperty if the class sets it by itself. Otherwise "
                        + StringUtils.uncapitalize(advice)
                : advice;
    }

    private static boolean mayBeSkipped(Field field) {
        return !field.getDeclaringClass().isRecord()
                && Stream.of(field.getAnnotations())
                        .noneMatch(each -> each.annotationType().getName().contains(".jackson."));
    }

    /** For a value that Jackson writes and reads, but changes on the way. */
    static String forChangedValue() {
        return "Remove the annotation or serializer that changes it, or exclude the field with @JsonIgnore";
    }

    /** For an annotation of Jackson 2. Lombok's {@code @Jacksonized} puts one on the class. */
    static String forAnnotation(Class<?> annotation, String place, boolean isOnClass) {
        boolean mayBeLombok = isOnClass && annotation.getSimpleName().equals("JsonDeserialize");
        return "Dispatch uses Jackson 3, which ignores Jackson 2's @%s on %s. Add %s%s"
                .formatted(
                        annotation.getSimpleName(),
                        place,
                        successorOf(annotation),
                        mayBeLombok ? ". With @Jacksonized, " + LOMBOK_CONFIG : "");
    }

    /** Whether the field is a {@code boolean isPaid} whose getter {@code isPaid()} writes the property {@code paid}. */
    static boolean isRenamedByGetter(Field field) {
        Class<?> owner = field.getDeclaringClass();
        return field.getType() == boolean.class
                && FLAG.matcher(field.getName()).matches()
                && ClassUtils.hasMethod(owner, field.getName())
                && !owner.isRecord()
                && !KotlinDetector.isKotlinType(owner);
    }

    private boolean lacksKotlinModule(Class<?> type) {
        return !hasKotlinModule && KotlinDetector.isKotlinType(type);
    }

    private static boolean lacksParameterNames(Constructor<?> constructor) {
        return Stream.of(constructor.getParameters()).anyMatch(parameter -> !parameter.isNamePresent());
    }

    // Jackson 2, which shares only com.fasterxml.jackson.annotation with Jackson 3, is recognized by its class names

    static boolean isOfJackson2(Class<?> type) {
        return type.getName().startsWith(JACKSON_2);
    }

    /** The name of the same class in Jackson 3. */
    private static String successorOf(Class<?> type) {
        return type.getName().replace(JACKSON_2, "tools.jackson.databind.").replace(".TextNode", ".StringNode");
    }

    /** The annotations of Jackson 2 whose successors are not among these annotations. */
    static List<Class<?>> ignoredAnnotations(Stream<Annotation> annotations) {
        List<Class<?>> all =
                annotations.<Class<?>>map(Annotation::annotationType).toList();
        List<String> names = all.stream().map(Class::getName).toList();
        return all.stream()
                .filter(type -> isOfJackson2(type) && !names.contains(successorOf(type)))
                .toList();
    }

    // Failures of Jackson

    /** Says why the JSON that the codec has just written cannot be read back, and what to change. */
    public String reasonAndRemedy(RuntimeException failure) {
        if (failure instanceof InvalidDefinitionException e && e.getType() != null) {
            String remedy = forDefinition(e);
            return e.getType().isAbstract() ? path(e) + remedy : reason(e) + ". " + remedy;
        }
        return reason(failure) + ". " + forMismatch(targetOf(failure), failure);
    }

    /** What to add to the reason why a stored value cannot be read. Empty unless the value is an enum constant. */
    public static String forConstant(RuntimeException failure) {
        Class<?> target = targetOf(failure);
        if (target.isEnum() && failure instanceof ValueInstantiationException) {
            return ". Let the @JsonCreator of %s accept the stored text".formatted(target.getSimpleName());
        }
        return target.isEnum() && failure instanceof InvalidFormatException
                ? ". If the constant was removed, or its name or label has changed, add the stored text to a constant with @JsonAlias"
                : "";
    }

    /** The class that Jackson has failed to read, or {@code Object} if the failure does not say. */
    private static Class<?> targetOf(RuntimeException failure) {
        if (failure instanceof ValueInstantiationException creation) {
            return creation.getType().getRawClass();
        }
        return failure instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null
                ? mismatch.getTargetType()
                : Object.class;
    }

    /** The message of a failure, after the path of its field. */
    public static String reason(RuntimeException failure) {
        return failure instanceof JacksonException e ? path(e) + e.getOriginalMessage() : failure.toString();
    }

    private static String path(JacksonException failure) {
        StringBuilder path = new StringBuilder();
        for (JacksonException.Reference step : failure.getPath()) {
            path.append(step.getPropertyName() != null ? "." + step.getPropertyName() : "[" + step.getIndex() + "]");
        }
        return path.isEmpty() ? "" : ReadReport.shorten(path.toString()) + ": ";
    }
}
