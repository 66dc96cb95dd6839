package dev.dispatch.compatibility;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;

/**
 * Programs that were written against the types of the last release still compile and link. The test leaves the present
 * signatures in {@code target/types.txt}, for the next release.
 */
class ReleasedTypesTests {
    private static final String FILE = "types.txt";
    private static final String PACKAGE = "dev.dispatch.worker.";

    /** An abstract method may get a default. */
    @Test
    void releasedSignaturesRemain() throws IOException {
        List<String> present = publicTypes()
                .flatMap(type -> signatures(type).distinct().map(line -> type.getSimpleName() + ": " + line))
                .map(line -> line.replace("java.lang.", "").replace(PACKAGE, ""))
                // Users cannot rely on a signature that names an internal type
                .filter(line -> !line.contains("dev.dispatch."))
                .toList();
        Files.write(Path.of("src/library/target", FILE), present);

        assertThat(Baseline.read(FILE).lines())
                .isNotEmpty()
                .filteredOn(line -> !present.contains(line) && !present.contains(line.replace(": abstract ", ": ")))
                .as("released signatures that are missing")
                .isEmpty();
    }

    private static Stream<Class<?>> publicTypes() {
        return Stream.of(Objects.requireNonNull(new File("src/library/src/main/java/dev/dispatch/worker").list()))
                .filter(file -> file.matches("\\w+\\.java"))
                .map(file -> PACKAGE + file.replace(".java", ""))
                .sorted()
                .<Class<?>>map(name -> ClassUtils.resolveClassName(name, null))
                .filter(type -> Modifier.isPublic(type.getModifiers()));
    }

    private static Stream<String> signatures(Class<?> type) {
        List<Class<?>> ancestry = ancestry(type).toList();
        Stream<String> supertypes = ancestry.stream()
                .filter(each -> Modifier.isPublic(each.getModifiers()) && each != type && each != Object.class)
                .map(each -> "is a " + each.getName());
        // Not getMethods(): for those of a class that is not public, it returns bridges without type arguments
        Stream<Executable> methods = ancestry.stream()
                .filter(each ->
                        each.getName().startsWith("dev.dispatch.") && (type.isInterface() || !each.isInterface()))
                .flatMap(each -> Stream.of(each.getDeclaredMethods()));
        Stream<String> members = Stream.concat(Stream.of(type.getConstructors()), methods)
                .filter(member -> Modifier.isPublic(member.getModifiers()) && !member.isSynthetic())
                .map(ReleasedTypesTests::signature)
                .sorted();
        return Stream.of(Stream.of(declaration(type)), supertypes, members).flatMap(lines -> lines);
    }

    private static Stream<Class<?>> ancestry(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(ReleasedTypesTests::ancestry));
    }

    /** With all components of a record, as patterns name each of them. */
    private static String declaration(Class<?> type) {
        String declaration = (type.isSealed() ? "sealed " : "") + type.toGenericString();
        return type.isRecord()
                ? Stream.of(type.getRecordComponents())
                        .map(component -> component.getGenericType().getTypeName() + " " + component.getName())
                        .collect(joining(", ", declaration + "(", ")"))
                : declaration;
    }

    private static String signature(Executable member) {
        String modifiers = Modifier.toString(member.getModifiers() & (Modifier.ABSTRACT | Modifier.STATIC));
        String name = member instanceof Method method
                ? method.getGenericReturnType().getTypeName() + " " + method.getName()
                : "new";
        String exceptions = names(member.getGenericExceptionTypes());
        return "%s %s(%s) %s"
                .formatted(
                        modifiers,
                        name,
                        names(member.getGenericParameterTypes()),
                        exceptions.isEmpty() ? "" : "throws " + exceptions)
                .strip();
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName).collect(joining(", "));
    }
}
