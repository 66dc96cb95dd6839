package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.dispatch.testing.Nightly;
import java.io.File;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * The classes of an application with Lombok and Jackson 2, before and after it has followed each advice. The build
 * copies both libraries to {@code src/library/target/lombok}.
 */
@SuppressWarnings("NullAway.Init")
@Nightly
class LombokStatesIT {
    private static final Path JARS = Path.of("src/library/target/lombok").toAbsolutePath();

    private static final String IMPORTS = """
            import com.fasterxml.jackson.annotation.*;
            import java.util.*;
            import lombok.*;
            import lombok.experimental.Accessors;
            import lombok.extern.jackson.Jacksonized;
            """;

    private static final String BEFORE = """
            import com.fasterxml.jackson.databind.JsonNode;
            import com.fasterxml.jackson.databind.annotation.*;
            import com.fasterxml.jackson.databind.node.*;
            import com.fasterxml.jackson.databind.util.StdConverter;

            public class States {
                @Value public static class Flag { String id; boolean isPaid; }
                @Value public static class OnlyFlag { boolean isPaid; }
                @Getter public static class NoSetter { private boolean isPaid; NoSetter pay() { isPaid = true; return this; } }
                @Getter @RequiredArgsConstructor public static class Required { private final String id; private final int count; private boolean isPaid; Required pay() { isPaid = true; return this; } }
                @Data public static class Items { final List<String> items = new ArrayList<>(); Items add() { items.add("a"); return this; } }
                @Value @Builder public static class Built { String id; int count; }
                @Value @Builder @Jacksonized public static class Annotated { String id; int count; }
                @Value(staticConstructor = "of") public static class Factory { String id; int count; }
                @Value @Accessors(fluent = true) public static class Fluent { String id; int count; }
                @Value public static class Generated { String id; UUID token = UUID.randomUUID(); }
                @Value public static class Lazy { String id; int count; @Getter(lazy = true) String upper = id.toUpperCase(); }
                public record Tree(JsonNode json) {}
                public record ObjectTree(ObjectNode json) {}
                public record UntypedTree(Object json) {}
                public record Secret(@JsonSerialize(converter = Reverse.class) @JsonDeserialize(converter = Reverse.class) String pin) {}
                public record Bundled(@Encrypted String pin) {}
            """;

    private static final String AFTER = """
            import tools.jackson.databind.JsonNode;
            import tools.jackson.databind.annotation.*;
            import tools.jackson.databind.node.*;
            import tools.jackson.databind.util.StdConverter;

            public class States {
                public record Flag(String id, boolean isPaid) {}
                public record OnlyFlag(boolean isPaid) {}
                @Getter public static class NoSetter { @JsonProperty private boolean isPaid; NoSetter pay() { isPaid = true; return this; } }
                @Getter @RequiredArgsConstructor public static class Required { private final String id; private final int count; @JsonProperty private boolean isPaid; Required pay() { isPaid = true; return this; } }
                @Data public static class Items { @JsonProperty final List<String> items = new ArrayList<>(); Items add() { items.add("a"); return this; } }
                @Builder public record Built(String id, int count) {}
                @Builder public record Annotated(String id, int count) {}
                public record Factory(String id, int count) { static Factory of(String id, int count) { return new Factory(id, count); } }
                @Value @Accessors(fluent = true) public static class Fluent { @JsonProperty String id; @JsonProperty int count; }
                @Value public static class Generated { String id; @JsonProperty UUID token = UUID.randomUUID(); }
                @Value public static class Lazy { String id; int count; @JsonIgnore @Getter(lazy = true) String upper = id.toUpperCase(); }
                public record Tree(JsonNode json) {}
                public record ObjectTree(ObjectNode json) {}
                public record UntypedTree(ObjectNode json) {}
                public record Secret(@JsonSerialize(converter = Reverse.class) @JsonDeserialize(converter = Reverse.class) String pin) {}
                public record Bundled(@Encrypted String pin) {}
            """;

    private static final String VALUES = """
                public static class Reverse extends StdConverter<String, String> {
                    public String convert(String text) { return new StringBuilder(text).reverse().toString(); }
                }

                @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
                @JacksonAnnotationsInside
                @JsonSerialize(converter = Reverse.class)
                @JsonDeserialize(converter = Reverse.class)
                public @interface Encrypted {}

                public static List<Object> all() {
                    ObjectNode tree = JsonNodeFactory.instance.objectNode().put("count", 1);
                    return List.of(
                            new Flag("a", true), new OnlyFlag(true), new NoSetter().pay(), Built.builder().count(1).build(),
                            Annotated.builder().count(1).build(), Factory.of("a", 1), new Fluent("a", 1), new Generated("a"),
                            new Lazy("a", 1), new Tree(tree), new ObjectTree(tree), new UntypedTree(tree), new Secret("123"),
                            new Bundled("123"), new Required("a", 1).pay(), new Items().add());
                }
            }
            """;

    private static URLClassLoader classes;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException, InterruptedException {
        assertThat(JARS).as("what ./mvnw dependency:copy@lombok makes").isDirectory();
        Path before = write(directory, "before", BEFORE);
        Path after = write(directory, "after", AFTER);
        List<Path> jars = Stream.of("jackson-core.jar", "jackson-databind.jar")
                .map(JARS::resolve)
                .toList();
        String lombok = JARS.resolve("lombok.jar").toString();
        classes = CompiledStates.compile(
                directory,
                jars,
                "javac",
                "-J-XX:TieredStopAtLevel=1",
                "-parameters",
                "-processorpath",
                lombok,
                "-cp",
                String.join(
                        File.pathSeparator,
                        lombok,
                        jars.get(0).toString(),
                        jars.get(1).toString(),
                        System.getProperty("java.class.path")),
                before.toString(),
                after.toString());
    }

    private static Path write(Path directory, String name, String types) throws IOException {
        Path file = Files.createDirectory(directory.resolve(name)).resolve("States.java");
        return Files.writeString(file, "package " + name + ";\n" + IMPORTS + types + VALUES);
    }

    @AfterAll
    static void close() throws IOException {
        if (classes != null) {
            classes.close();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Flag        | Make Flag a record
            OnlyFlag    | Use a record
            NoSetter    | Annotate the field with @JsonProperty
            Required    | Annotate the field with @JsonProperty
            Items       | Annotate the field with @JsonProperty
            Built       | Make Built a record
            Annotated   | Make Annotated a record
            Factory     | Make Factory a record
            Fluent      | Annotate the field with @JsonProperty
            Generated   | Annotate the field with @JsonProperty
            Lazy        | exclude it with @JsonIgnore
            Tree        | Declare the field as tools.jackson.databind.JsonNode
            ObjectTree  | Declare the field as tools.jackson.databind.node.ObjectNode
            UntypedTree | Declare the field as tools.jackson.databind.node.ObjectNode
            """)
    void adviceOfARefusalWorks(String type, String advice) throws ReflectiveOperationException {
        CompiledStates.assertAdviceWorks(JsonMapper.shared(), state("before", type), advice, state("after", type));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Secret", "Bundled"})
    void ignoredConverterIsRefused(String type) throws ReflectiveOperationException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> stored(state("before", type)))
                .withMessageContainingAll("Jackson 2's @Json", " on pin", "Add tools.jackson.databind.annotation.Json");

        assertThat(stored(state("after", type))).isEqualTo("{'pin':'321'}");
    }

    private static String stored(Object state) {
        JsonMapper mapper = JsonMapper.shared();
        return text(new StateCodec<>(mapper, mapper.constructType(state.getClass())).write(state));
    }

    private static Object state(String version, String type) throws ReflectiveOperationException {
        return CompiledStates.find(classes.loadClass(version + ".States"), type);
    }
}
