package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.copy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.json.JsonMapper;

/** Makes states with a compiler that the other tests do not have on their class path. */
final class CompiledStates {
    private CompiledStates() {}

    /**
     * Runs a program of the JDK, and returns the classes that it has written to the directory, with those of the jars.
     */
    static URLClassLoader compile(Path directory, List<Path> jars, String program, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", program).toString());
        command.addAll(List.of(arguments));
        Path log = directory.resolve("log");
        Process compiler = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(compiler.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(compiler.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            compiler.destroyForcibly();
        }
        List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), CompiledStates.class.getClassLoader());
    }

    /** The state of this simple class name, among those that the static method {@code all} of a class returns. */
    static Object find(Class<?> states, String type) throws ReflectiveOperationException {
        return ((List<?>) states.getMethod("all").invoke(null))
                .stream()
                        .filter(state -> state.getClass().getSimpleName().equals(type))
                        .findAny()
                        .orElseThrow();
    }

    /** Asserts that a state is refused with some advice, and that the state which follows this advice is kept. */
    static void assertAdviceWorks(JsonMapper mapper, Object refused, String advice, Object mended) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> copy(mapper, refused))
                .withMessageContaining(advice);
        assertThatNoException().isThrownBy(() -> copy(mapper, mended));
    }
}
