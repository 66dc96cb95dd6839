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
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Data classes that Kotlin's compiler has made. The build copies that compiler and Jackson's module to {@code src/library/target/kotlin}. */
@SuppressWarnings("NullAway.Init")
@Nightly
class KotlinStatesIT {
    private static final Path JARS = Path.of("src/library/target/kotlin").toAbsolutePath();
    private static final String SOURCE = """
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
            """;

    private static URLClassLoader classes;
    private static JsonMapper withModule;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException, InterruptedException {
        assertThat(JARS).as("what ./mvnw dependency:copy@kotlin makes").isDirectory();
        Path source = Files.writeString(directory.resolve("States.kt"), SOURCE);
        Path log = directory.resolve("log");
        String libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> jar.contains("jetbrains"))
                .collect(Collectors.joining(File.pathSeparator));
        Process compiler = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        JARS + File.separator + "*" + File.pathSeparator + libraries,
                        "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                        "-no-stdlib",
                        "-no-reflect",
                        "-cp",
                        libraries,
                        "-d",
                        directory.toString(),
                        source.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(compiler.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(compiler.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            compiler.destroyForcibly();
        }
        classes = new URLClassLoader(
                new URL[] {
                    directory.toUri().toURL(),
                    JARS.resolve("jackson-module-kotlin.jar").toUri().toURL()
                },
                KotlinStatesIT.class.getClassLoader());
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

    @Test
    void durationOfKotlinIsRefusedWithItsOwnRemedy() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> copy(withModule, state("poll")))
                .withMessageContainingAll("pause: ", "Use java.time.Duration", "UseJavaDurationConversion")
                .withMessageNotContaining("primary constructor");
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
