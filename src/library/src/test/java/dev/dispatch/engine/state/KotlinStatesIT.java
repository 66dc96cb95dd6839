package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.copy;
import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.testing.Nightly;
import java.io.File;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/**
 * Data classes that Kotlin's compiler has made. The build copies that compiler and Jackson's module to
 * {@code src/library/target/kotlin}.
 */
@SuppressWarnings("NullAway.Init")
@Nightly
class KotlinStatesIT {
    private static final Path JARS = Path.of("src/library/target/kotlin").toAbsolutePath();
    private static final String SOURCE = """
            import com.fasterxml.jackson.annotation.*
            import java.math.BigDecimal
            import java.time.ZonedDateTime
            import kotlin.time.Duration

            data class Account(
                val ownerName: String,
                val balance: BigDecimal = BigDecimal.ONE,
                val note: String? = "new",
                val dueAt: ZonedDateTime? = null,
                val tags: List<String> = listOf("trial"),
                val isActive: Boolean = true,
            ) {
                val isEmpty get() = balance.signum() == 0
                val initial by lazy { ownerName.take(1) }
            }

            data class Counter(val count: Int = 0)
            data class Poll(val pause: Duration, val limit: Duration?, val steps: List<Duration>)

            fun defaults() = Account("Ada")
            fun changed() = Account(
                "Ada", BigDecimal("10.50"), null, ZonedDateTime.parse("2027-03-27T09:00+01:00[Europe/Berlin]"), emptyList(), false)
            fun counted() = Counter(3)
            fun poll() = Poll(Duration.parse("1.5s"), Duration.parse("3d"), listOf(Duration.parse("1ns")))

            data class Private(val id: String, private val pin: Int = 0)
            data class PrivateMended(val id: String, @JsonProperty private val pin: Int = 0)
            data class Required(val id: String, private val pin: String)
            data class RequiredMended(val id: String, @JsonProperty private val pin: String)
            class Stamped(val id: String) { val createdAt = java.time.Instant.now() }
            class StampedMended(val id: String) { @JsonProperty val createdAt = java.time.Instant.now() }
            data class Internal(val id: String, internal val pin: Int = 0)
            data class InternalMended(val id: String, @JsonProperty internal val pin: Int = 0)
            class Body(val id: String) { val token = java.util.UUID.randomUUID() }
            class BodyMended(val id: String) { @JsonProperty val token = java.util.UUID.randomUUID() }
            sealed interface Shape { data class Circle(val radius: Int) : Shape }
            @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
            sealed interface NamedShape { data class Circle(val radius: Int) : NamedShape; data object None : NamedShape }
            data class Sealed(val shape: Shape)
            data class SealedMended(val shapes: List<NamedShape>)
            data class Filter(val pattern: Regex)
            data class FilterMended(val pattern: java.util.regex.Pattern)
            data class Steps(val all: Sequence<Int>)
            data class StepsMended(val all: List<Int>)

            fun all() = listOf(
                Private("a", 1), PrivateMended("a", 1), Internal("a", 1), InternalMended("a", 1), Body("a"), BodyMended("a"),
                Required("a", "b"), RequiredMended("a", "b"), Stamped("a"), StampedMended("a"),
                Sealed(Shape.Circle(1)), SealedMended(listOf(NamedShape.Circle(1), NamedShape.None)),
                Filter(Regex("a")), FilterMended(Regex("a").toPattern()), Steps(sequenceOf(1)), StepsMended(listOf(1)))
            """;

    private static URLClassLoader classes;
    private static JsonMapper withModule;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException, InterruptedException {
        assertThat(JARS).as("what ./mvnw dependency:copy@kotlin makes").isDirectory();
        Path source = Files.writeString(directory.resolve("States.kt"), SOURCE);
        String libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> jar.contains("jetbrains") || jar.contains("jackson-annotations"))
                .collect(Collectors.joining(File.pathSeparator));
        classes = CompiledStates.compile(
                directory,
                List.of(JARS.resolve("jackson-module-kotlin.jar")),
                "java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                JARS + File.separator + "*" + File.pathSeparator + libraries,
                "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                "-no-stdlib",
                "-no-reflect",
                "-jvm-target",
                "25",
                "-cp",
                libraries,
                "-d",
                directory.toString(),
                source.toString());
        withModule = JsonMapper.builder().findAndAddModules(classes).build();
    }

    @AfterAll
    static void close() throws IOException {
        if (classes != null) {
            classes.close();
        }
    }

    @Test
    void dataClassComesBackEqual() throws ReflectiveOperationException {
        JsonMapper sparse = withModule
                .rebuild()
                .changeDefaultPropertyInclusion(any -> JsonInclude.Value.ALL_NON_EMPTY)
                .build();
        for (Object state : List.of(state("defaults"), state("changed"), state("counted"))) {
            assertThat(copy(withModule, state)).isEqualTo(state);
            assertThat(copy(sparse, state)).isEqualTo(state);
        }
    }

    @Test
    void newFieldsBeginWithTheirDefaultsAndUnknownOnesStay() throws ReflectiveOperationException {
        StateCodec<Object> codec = accounts(withModule);
        Decoded<Object> before = codec.read(json("{'ownerName':'Ada','x':1}"));
        assertThat(before.state()).isEqualTo(state("defaults"));
        assertThat(text(codec.write(state("changed"), before))).contains("'balance':10.50", "'note':null", "'x':1");
    }

    @Test
    void anotherNamingStrategyIsRefused() throws ReflectiveOperationException {
        byte[] stored = accounts(withModule).write(state("defaults"));
        StateCodec<Object> snake = accounts(withModule
                .rebuild()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build());
        assertThatIllegalStateException().isThrownBy(() -> snake.read(stored)).withMessageContaining("owner_name");
    }

    @Test
    void withoutTheModuleTheRemedyIsNamed() throws ReflectiveOperationException {
        for (Object state : List.of(state("changed"), state("counted"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> copy(state))
                    .withMessageContaining("jackson-module-kotlin")
                    .withMessageNotContaining("\n");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Private  | Annotate the field with @JsonProperty
            Required | Annotate the field with @JsonProperty
            Stamped  | Annotate the field with @JsonProperty
            Internal | Annotate the field with @JsonProperty
            Body     | Annotate the field with @JsonProperty
            Sealed   | Annotate it with @JsonTypeInfo(use = Id.SIMPLE_NAME)
            Filter   | Use a type of Java instead
            Steps    | Use a type of Java instead
            """)
    void adviceOfARefusalWorks(String type, String advice) throws ReflectiveOperationException {
        Class<?> states = classes.loadClass("StatesKt");
        CompiledStates.assertAdviceWorks(
                withModule, CompiledStates.find(states, type), advice, CompiledStates.find(states, type + "Mended"));
    }

    @Test
    void durationOfKotlinIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> copy(withModule, state("poll")))
                .withMessageContainingAll("pause: ", "Use a type of Java instead");
    }

    @Test
    void messageHasNoComputedProperties() throws ReflectiveOperationException {
        assertThat(text(MessageCodec.of(withModule, classes.loadClass("Account"))
                        .write(state("defaults"))))
                .contains("ownerName", "isActive")
                .doesNotContain("isEmpty", "initial");
    }

    private static StateCodec<Object> accounts(JsonMapper mapper) throws ClassNotFoundException {
        return new StateCodec<>(mapper, mapper.constructType(classes.loadClass("Account")));
    }

    private static Object state(String function) throws ReflectiveOperationException {
        return classes.loadClass("StatesKt").getMethod(function).invoke(null);
    }
}
