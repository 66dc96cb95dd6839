package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;

/** A process with a heap of 128 MB that enlists more workers than fit. */
@Slow
class SmallHeapTests {
    @ImportAutoConfiguration(WorkersAutoConfiguration.class)
    static class Application {
        private static final String STATE = "x".repeat(10_000);

        @Bean
        Worker<String> jobs() {
            return (state, turn) -> state;
        }

        public static void main(String[] arguments) {
            new SpringApplicationBuilder(Application.class)
                    .web(WebApplicationType.NONE)
                    .properties("spring.config.name=none")
                    .run(arguments)
                    .close();
        }

        @Bean
        ApplicationRunner runner(Workers<String> jobs) {
            return arguments -> {
                attempt("A huge batch", () -> jobs.enlist(many(20_000)));
                System.out.println("Enlisted: " + jobs.stream().count());
                attempt(
                        "One by one",
                        () -> IntStream.range(0, 20_000).forEach(number -> jobs.enlist("Job " + number, STATE)));
                attempt("A larger state", () -> jobs.put("Job 0", STATE.repeat(6)));
                attempt("Taken names", () -> jobs.enlist(many(3_000)));
            };
        }

        private static Map<String, String> many(int count) {
            return IntStream.range(0, count)
                    .boxed()
                    .collect(Collectors.toMap(number -> "Job " + number, number -> STATE));
        }

        private static void attempt(String what, Runnable call) {
            try {
                call.run();
                System.out.println(what + ": accepted");
            } catch (InsufficientMemoryException e) {
                System.out.println(what + ": " + e.getMessage());
            }
        }
    }

    @Test
    void workersBeyondTheHeapAreRefused(@TempDir Path folder) throws IOException, InterruptedException {
        int port = FreePorts.first();
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName(),
                        "--dispatch.cluster.name=jobs-" + port,
                        "--dispatch.cluster.port=" + port,
                        "--dispatch.cluster.members=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readString(log))
                .containsSubsequence(
                        "A huge batch: The workers do not fit",
                        "Enlisted: 0",
                        "One by one: The workers do not fit",
                        "A larger state: The workers do not fit",
                        "Taken names: accepted");
    }
}
