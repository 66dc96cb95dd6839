package dev.dispatch.functional.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** A process with a heap of 300 MB, whose 600 turns each hold 2 MB for 2 s. */
@Nightly
class LargeTurnsTests {
    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        @Bean
        Worker<String> exports() {
            return new Worker<>() {
                @Override
                public String turn(String state, Turn turn) {
                    byte[] document = new byte[2 << 20];
                    try {
                        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2)); // the work of the turn
                    } finally {
                        Reference.reachabilityFence(document);
                    }
                    turn.finish();
                    return state;
                }

                @Override
                public Schedule schedule(String state) {
                    return Schedule.once();
                }
            };
        }

        @Bean
        ApplicationRunner runner(Workers<String> exports) {
            return arguments -> exports.enlist(IntStream.range(0, 600)
                    .boxed()
                    .collect(Collectors.toMap(number -> "Export " + number, number -> "")));
        }

        /** Ends when all turns have ended. */
        public static void main(String[] arguments) {
            try (ConfigurableApplicationContext context = new InstanceBuilder(Application.class).run(arguments)) {
                Workers<?> exports = context.getBean(Workers.class);
                await().atMost(Duration.ofMinutes(8))
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> exports.stream().findAny().isEmpty());
            }
        }
    }

    private final int port = FreePorts.first();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC"})
    void backlogFinishesAlthoughTheLimitOfTurnsDoesNotFit(String collector) throws IOException, InterruptedException {
        Path log = Files.createTempFile(folder, "output", ".log");
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx300m",
                collector,
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName(),
                "--dispatch.cluster.name=test-" + port,
                "--dispatch.cluster.port=" + port,
                "--logging.level.dev.dispatch=info",
                "--dispatch.store.type=sqlite",
                "--dispatch.store.file=" + folder.resolve("workers.db"));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("%s", log).isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue()).as("%s", log).isZero();
    }
}
