package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.worker.Worker;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

/** An application with an invalid setting is refused in one line, with or without Bean Validation. */
@ExtendWith(OutputCaptureExtension.class)
class InvalidSettingsTests {
    private static final String VALIDATOR = "hibernate-validator|spring-boot-validation";

    /** Starts and stops. */
    @ImportAutoConfiguration(WorkersAutoConfiguration.class)
    static class Application {
        public static void main(String[] arguments) {
            SpringApplication.run(Application.class, arguments).close();
        }

        @Bean
        Worker<String> devices() {
            return (state, turn) -> state;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dispatch.cluster.backups=7                      | must be less than or equal to 6
            dispatch.cluster.port=high                      | must be a whole number
            dispatch.cluster.discovery=pigeon               | must be one of tcp, multicast, kubernetes
            dispatch.public-url=shop                        | must be a URL such as https://dispatch.example, without a path
            dispatch.store.type=Oracle                      | must be one of application, sqlite, none
            dispatch.workers.devices.limit=0                | must be positive
            dispatch.workers.devices.limit=many             | must be a whole number
            dispatch.workers.devices.timeout=soon           | must be a duration such as 100ms or 4s
            dispatch.workers.devices.timeout=-9999999999999d | must be at least 1ms
            dispatch.workers.devices.retry-after=5us        | must be at least 1ms
            dispatch.workers.devices.max-retry-after=0      | must be at least 1ms
            dispatch.workers.devices.max-state=0KB          | must be positive
            dispatch.workers.devices.max-state=9999999999TB | must be a size such as 64KB
            dispatch.workers.devices.await-store=perhaps    | must be true or false
            """)
    void refusalNamesPropertyValueAndWhatIsAllowed(String setting, String allowed, CapturedOutput output) {
        assertThatThrownBy(() -> UnstartedApplication.builder().run("--" + setting))
                .rootCause()
                .isInstanceOf(StartRefusedException.class);

        assertRefused(output.getAll(), setting + ": " + allowed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dispatch.password", "dispatch.store.url", "dispatch.monitoring.token"})
    void secretsAreNotPrinted(String setting, CapturedOutput output) {
        assertThatThrownBy(() -> UnstartedApplication.builder().run("--" + setting + "=sesame"))
                .hasStackTraceContaining(setting + "=***: must ")
                .satisfies(failure -> assertThat(failure).rootCause().hasMessageNotContaining("sesame"));

        assertThat(output.getAll()).doesNotContain("sesame");
    }

    @ParameterizedTest
    @ValueSource(strings = {VALIDATOR, VALIDATOR + "|jakarta.validation-api"})
    void limitsHoldWithoutBeanValidation(String missing, @TempDir Path folder) throws Exception {
        String output = run(folder, missing, 1, "--dispatch.password=x");

        assertRefused(output, "dispatch.password=***: must have 12 to 128 characters, and no control characters");
    }

    /** The process also shows that an argument overrides a real variable. */
    @Test
    @Tag("cluster")
    void applicationStartsWithOnlyTheApiOfBeanValidation(@TempDir Path folder) throws Exception {
        assertThat(run(folder, VALIDATOR, 0)).contains("runs the workers of devices in the cluster limits-");
    }

    private static void assertRefused(String output, String line) {
        assertThat(output.lines()).contains(line).noneMatch(each -> each.startsWith("\tat "));
    }

    /** Runs the application in a process that lacks some jars, checks its exit status, and returns its output. */
    private static String run(Path folder, String missing, int status, String... arguments)
            throws IOException, InterruptedException {
        List<String> all = List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
        List<String> jars = all.stream()
                .filter(jar -> !jar.matches(".*(" + missing + ")-\\d.*"))
                .toList();
        assertThat(jars).hasSizeLessThan(all.size());
        int port = FreePorts.first();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                String.join(File.pathSeparator, jars),
                Application.class.getName(),
                "--spring.config.name=none",
                "--spring.main.web-application-type=none",
                "--logging.level.dev.dispatch=info",
                "--dispatch.cluster.name=limits-" + port,
                "--dispatch.cluster.port=" + port,
                "--dispatch.cluster.members=127.0.0.1:" + port));
        command.addAll(List.of(arguments));
        Path log = folder.resolve("log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("DISPATCH_CLUSTER_NAME", "overridden-" + port);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
            String output = Files.readString(log);
            assertThat(process.exitValue()).as(output).isEqualTo(status);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
