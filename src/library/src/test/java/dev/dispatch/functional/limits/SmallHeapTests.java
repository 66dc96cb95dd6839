package dev.dispatch.functional.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** A process with a heap of 128 MB that enlists more workers than fit. */
@Slow
class SmallHeapTests {
    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        private static final String STATE = "x".repeat(10_000);

        /** Takes a whole region of 1 MB, so fewer than 48 of these texts fit. */
        private static final String LARGE = "x".repeat(600_000);

        record Note(String text) implements WorkerMessage<String> {}

        @Bean
        Receiver<String, Note> jobs() {
            return (state, note, turn) -> state;
        }

        public static void main(String[] arguments) {
            new InstanceBuilder(Application.class).apart().run(arguments).close();
        }

        @Bean
        ApplicationRunner runner(Workers<String> jobs) {
            return arguments -> {
                attempt("A huge batch", () -> jobs.enlist(many(20_000)));
                System.out.println("Enlisted: " + jobs.stream().count());
                fillWithLargeArrays(jobs);
                attempt(
                        "One by one",
                        () -> IntStream.range(0, 20_000).forEach(number -> jobs.enlist("Job " + number, STATE)));
                attempt("A larger state", () -> jobs.put("Job 0", STATE.repeat(6)));
                attempt("Taken names", () -> jobs.enlist(many(3_000)));
            };
        }

        /** Frees the memory again at the end. */
        private static void fillWithLargeArrays(Workers<String> jobs) {
            Set<String> names = many(50).keySet();
            attempt(
                    "Large states at once",
                    () -> jobs.enlist(names.stream().collect(Collectors.toMap(name -> name, name -> LARGE))));
            jobs.enlist(many(50));
            attempt("Large states", () -> names.forEach(name -> jobs.put(name, LARGE)));
            names.forEach(name -> jobs.put(name, STATE));
            awaitRoom(jobs);
            jobs.pause("Job 0");
            attempt("Large messages", () -> names.forEach(name -> jobs.send("Job 0", new Note(LARGE))));
            jobs.resume("Job 0");
            awaitRoom(jobs);
        }

        private static void awaitRoom(Workers<String> jobs) {
            await().atMost(1, TimeUnit.MINUTES)
                    .ignoreException(InsufficientMemoryException.class)
                    .until(() -> jobs.call("Job 0", new Note(LARGE)), STATE::equals);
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

        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseG1GC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName(),
                        "--dispatch.workers.jobs.max-state=1MB")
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
                        "Large states at once: The workers do not fit",
                        "Large states: The workers do not fit",
                        "Large messages: The workers do not fit",
                        "One by one: The workers do not fit",
                        "A larger state: The workers do not fit",
                        "Taken names: accepted");
    }
}
