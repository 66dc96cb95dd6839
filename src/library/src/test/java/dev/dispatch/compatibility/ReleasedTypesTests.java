package dev.dispatch.compatibility;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.DeadLetterEvent;
import dev.dispatch.worker.Ended;
import dev.dispatch.worker.GiveUpHandler;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.MailboxFullException;
import dev.dispatch.worker.MessageFailedException;
import dev.dispatch.worker.MessageRejectedException;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Pipelined;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerGaveUpEvent;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.WorkerWatch;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs that were written against the released types still compile and link. bd7e38c7 and 962c71c0 have the types of
 * 5596eab3, and 9ad7f5fa has the types of 5d735c8a.
 */
@ParameterizedClass
@ValueSource(strings = {"35a3e0a", "732c7881", "5596eab3", "5d735c8a", "a7887636"})
class ReleasedTypesTests {
    private static final List<Class<?>> TYPES = List.of(
            AutoConfigureTestWorkers.class,
            DeadLetterEvent.class,
            Ended.class,
            GiveUpHandler.class,
            InsufficientMemoryException.class,
            Kind.class,
            MailboxFullException.class,
            MessageFailedException.class,
            MessageRejectedException.class,
            OnCommit.class,
            Pipelined.class,
            Receiver.class,
            Recurring.class,
            Schedule.class,
            Status.class,
            TestWorkers.class,
            Turn.class,
            UnreadableStateException.class,
            Worker.class,
            WorkerGaveUpEvent.class,
            WorkerInstances.class,
            WorkerMessage.class,
            WorkerWatch.class,
            Workers.class,
            WorkersUnavailableException.class);
    private static final String ABSTRACT = ": abstract ";

    private final List<String> released;
    private final List<String> present;

    ReleasedTypesTests(String version) throws IOException {
        released = Files.readAllLines(Path.of("src/library/src/test/resources/released", version, "types.txt"));
        present = TYPES.stream()
                .filter(type -> released.stream().anyMatch(line -> line.startsWith(type.getSimpleName() + ": ")))
                .flatMap(type -> signatures(type).distinct().map(line -> type.getSimpleName() + ": " + line))
                .map(line -> line.replace("java.lang.", "").replace("dev.dispatch.worker.", ""))
                .toList();
    }

    /** An abstract method may get a default. */
    @Test
    void releasedSignaturesRemain() {
        assertThat(released)
                .isNotEmpty()
                .allSatisfy(line -> assertThat(present).containsAnyOf(line, line.replace(ABSTRACT, ": ")));
    }

    @Test
    void releasedImplementationsNeedNoNewMethod() {
        assertThat(present).filteredOn(line -> line.contains(ABSTRACT)).isSubsetOf(released);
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
