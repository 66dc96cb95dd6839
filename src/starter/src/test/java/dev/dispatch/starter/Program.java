package dev.dispatch.starter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A process whose output goes to a file. Closing kills it. */
record Program(Process process, Path log) implements AutoCloseable {
    static Program start(Path folder, List<String> command) throws IOException {
        Path log = Files.createTempFile(folder, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("DISPATCH_"));
        return new Program(builder.start(), log);
    }

    /** Starts a JVM that is tuned for a short life. */
    static Program java(Path folder, List<String> arguments) throws IOException {
        return java(List.of(), folder, arguments);
    }

    /** Starts such a JVM through a launcher, which must replace itself with the JVM. */
    static Program java(List<String> launcher, Path folder, List<String> arguments) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> jvm = List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m");
        return start(
                folder,
                Stream.of(launcher, jvm, arguments).flatMap(List::stream).toList());
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    void awaitOutput(String text) throws IOException {
        await().atMost(Duration.ofMinutes(8))
                .untilAsserted(() -> assertThat(!process.isAlive() || output().contains(text))
                        .as("%s in %s", text, output())
                        .isTrue());
        assertThat(output()).contains(text);
    }

    /** Asserts that the checks at the start have had nothing to say about the program's workers. */
    void assertNoFindings() throws IOException {
        assertThat(output()).doesNotContain("never runs");
    }

    /** Waits for the end, and returns the output. */
    String awaitExit(int status) throws IOException, InterruptedException {
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).as(output()).isTrue();
            assertThat(process.exitValue()).as(output()).isEqualTo(status);
            return output();
        } finally {
            close();
        }
    }

    /** Sends SIGTERM, and waits for the end. */
    void stop() throws IOException, InterruptedException {
        process.destroy();
        awaitExit(143);
    }

    @Override
    public void close() {
        Signals.kill(process);
    }
}
