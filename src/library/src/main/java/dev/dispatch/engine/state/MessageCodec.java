package dev.dispatch.engine.state;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.engine.state.exact.ReadReport;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.deser.impl.MethodProperty;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes the messages of a kind as JSON, as exactly as {@link StateCodec} writes states. The name of the type travels
 * beside the JSON. Thread-safe.
 */
public final class MessageCodec {
    private static final Pattern NAME = Pattern.compile("[^\\p{Cc}\\p{Cs}]{1,200}");

    private final Map<Class<?>, String> names = new HashMap<>();
    private final Map<String, StateCodec<Object>> codecs = new TreeMap<>();

    private MessageCodec(JsonMapper mapper, JavaType root) {
        Map<String, Class<?>> byName = new TreeMap<>();
        collectByName(root.getRawClass(), byName);
        byName.forEach((name, type) -> {
            // Only a generic class needs the type arguments of the root
            JavaType resolved = type.getTypeParameters().length == 0
                    ? mapper.constructType(type)
                    : mapper.getTypeFactory().constructSpecializedType(root, type);
            names.put(type, name);
            codecs.put(name, new StateCodec<>(mapper, resolved, true));
        });
    }

    /**
     * Creates the codec for a class, or for all classes of a sealed hierarchy.
     *
     * @throws IllegalArgumentException if the classes cannot be listed, or if two have the same name
     */
    public static MessageCodec of(JsonMapper mapper, Type messageType) {
        return new MessageCodec(mapper, mapper.constructType(messageType));
    }

    /** The concrete classes of the messages. */
    public Set<Class<?>> classes() {
        return Set.copyOf(names.keySet());
    }

    /**
     * Returns the name of a message's type. Throws an {@link IllegalArgumentException} if the kind does not receive
     * that type.
     */
    public String typeOf(Object message) {
        Class<?> type = message instanceof Enum<?> constant ? constant.getDeclaringClass() : message.getClass();
        String name = names.get(type);
        if (name == null) {
            throw new IllegalArgumentException("The kind does not receive %s; it receives %s"
                    .formatted(type.getName(), String.join(", ", codecs.keySet())));
        }
        return name;
    }

    /**
     * Throws an {@link IllegalArgumentException} if the kind does not receive the message, or if the message would not
     * come back as it is.
     */
    public byte[] write(Object message) {
        return codecOf(typeOf(message)).writeWithoutComputed(message);
    }

    /**
     * Reads a whole message. A state keeps its unknown fields for a later turn, but a message is handled only once. So
     * an unknown field is an error.
     *
     * @throws IllegalStateException if this version of the application does not know the type, a field or a value
     * @throws IllegalArgumentException if a constructor or a setter refuses the message, and nothing shows that another
     *     version has written it
     */
    public Object read(String type, byte[] json) {
        StateCodec<Object> codec = codecOf(type);
        Decoded<Object> message;
        try {
            message = codec.read(json);
        } catch (IllegalStateException e) {
            if (e.getCause() instanceof DatabindException failure && isRefusal(failure)) {
                ReadReport report = codec.inspect(json);
                if (report.namingMismatch() == null && !report.hasLoss()) {
                    requireNoUnknown(report.unknown(), type);
                    throw new IllegalArgumentException(
                            "A constructor or a setter has refused the stored message " + type,
                            Objects.requireNonNullElse(failure.getCause(), e));
                }
            }
            throw e;
        }
        requireNoUnknown(codec.unknownFields(message), type);
        return message.state();
    }

    /**
     * Whether a constructor or a setter has thrown. A deserializer or the factory method of an enum throws for an
     * unknown value instead.
     */
    private static boolean isRefusal(DatabindException failure) {
        if (failure instanceof ValueInstantiationException creation) {
            return !creation.getType().isEnumType();
        }
        // Jackson wraps the exceptions of setters and of deserializers alike, so only the stack tells them apart
        return Stream.ofNullable(failure.getCause())
                .flatMap(cause -> Stream.of(cause.getStackTrace()))
                .takeWhile(frame -> !frame.getMethodName().equals("deserialize"))
                .anyMatch(frame -> frame.getClassName().equals(MethodProperty.class.getName()));
    }

    private static void requireNoUnknown(Collection<String> fields, String type) {
        if (!fields.isEmpty()) {
            throw new IllegalStateException(
                    "This version does not know the field '%s' of %s. If a newer version has added it, finish the deploy."
                                    .formatted(Collections.min(fields), type)
                            + " Only if the field was removed, name it in @JsonIgnoreProperties");
        }
    }

    private StateCodec<Object> codecOf(String type) {
        StateCodec<Object> codec = codecs.get(type);
        if (codec == null) {
            throw new IllegalStateException(
                    "This version does not know the message type %s. If a newer version has added it, finish the deploy."
                                    .formatted(type)
                            + " If the class was renamed, keep that name with @JsonTypeName");
        }
        return codec;
    }

    // The classes of the messages, and their names

    /** Adds the concrete classes of a hierarchy. Throws an {@link IllegalArgumentException} with the remedy. */
    private static void collectByName(Class<?> type, Map<String, Class<?>> found) {
        List<Class<?>> subtypes = type.isEnum() ? List.of() : subtypesOf(type);
        if (type.isEnum() || !Modifier.isAbstract(type.getModifiers())) {
            addByName(type, found);
        } else if (subtypes.isEmpty()) {
            throw new IllegalArgumentException(
                    "The message type %s is not sealed, so its classes are unknown. Use a record, or a sealed interface of records"
                            .formatted(type.getName()));
        }
        subtypes.forEach(subtype -> collectByName(subtype, found));
    }

    private static List<Class<?>> subtypesOf(Class<?> type) {
        if (type.isSealed()) {
            return List.of(type.getPermittedSubclasses());
        }
        JsonSubTypes listed = type.getDeclaredAnnotation(JsonSubTypes.class);
        return Stream.ofNullable(listed)
                .flatMap(annotation -> Stream.of(annotation.value()))
                .<Class<?>>map(JsonSubTypes.Type::value)
                .filter(subtype -> subtype != type && type.isAssignableFrom(subtype))
                .toList();
    }

    /**
     * The name is stored. So it is the simple name of the class, which survives a move to another package. A renamed
     * class keeps its old name by {@link JsonTypeName}.
     */
    private static void addByName(Class<?> type, Map<String, Class<?>> found) {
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
