package dev.dispatch.engine.state;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.type.ResolvedRecursiveType;

/**
 * Hashes the fields and enum constants of a type, of the types of its fields, and of their declared subtypes. Versions
 * of an application with the same fingerprint know the same fields.
 *
 * <p>It uses reflection instead of serializers, because a serializer initializes classes of the application. Such a
 * class may need something from later in the start.
 */
final class TypeFingerprint {
    private final DeserializationConfig config;
    private final Set<Class<?>> visited = new HashSet<>();
    private final Set<String> lines = new TreeSet<>();

    private TypeFingerprint(DeserializationConfig config) {
        this.config = config;
    }

    static String of(DeserializationConfig config, JavaType type) {
        TypeFingerprint fingerprint = new TypeFingerprint(config);
        fingerprint.visit(type);
        return UUID.nameUUIDFromBytes(String.join("\n", fingerprint.lines).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private void visit(@Nullable JavaType type) {
        if (type == null) {
            return;
        }
        Class<?> raw = type.getRawClass();
        if (!raw.isPrimitive() && !raw.isArray() && !raw.getName().startsWith("java.") && visited.add(raw)) {
            lines.add(raw.getName());
            try {
                visitClass(type);
            } catch (LinkageError | TypeNotPresentException e) {
                lines.add(e.toString()); // an excluded field may have the type of a library that is absent
            }
        }
        if (!(type instanceof ResolvedRecursiveType)) { // as in Node<T extends Node<T>>
            type.getBindings().getTypeParameters().forEach(this::visit);
        }
        if (type.isArrayType()) {
            visit(type.getContentType());
        }
    }

    private void visitClass(JavaType type) {
        Class<?> raw = type.getRawClass();
        for (Field field : raw.getDeclaredFields()) {
            if (field.isEnumConstant() || (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
                JsonProperty renamed = field.getAnnotation(JsonProperty.class);
                lines.add(field.toGenericString() + (renamed == null ? "" : " " + renamed.value()));
                visit(config.getTypeFactory().constructType(field.getGenericType()));
                Stream.ofNullable(field.getAnnotation(JsonSubTypes.class))
                        .flatMap(listed -> Stream.of(listed.value()))
                        .forEach(subtype -> visit(config.constructType(subtype.value())));
            }
        }
        visit(type.getSuperClass());
        AnnotatedClass annotated = config.classIntrospectorInstance().introspectClassAnnotations(type);
        config.getSubtypeResolver()
                .collectAndResolveSubtypesByClass(config, annotated)
                .forEach(subtype -> visit(config.constructType(subtype.getType())));
        Stream.ofNullable(raw.getPermittedSubclasses())
                .flatMap(Stream::of)
                .forEach(subtype -> visit(config.constructType(subtype)));
    }
}
