package dev.dispatch.functional.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.engine.spring.UnstartedApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** An application with an invalid setting is refused in one line, with or without Bean Validation. */
@ExtendWith(OutputCaptureExtension.class)
class InvalidSettingsTests {

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dispatch.cluster.backups=7                      | must be less than or equal to 6
            dispatch.cluster.port=high                      | must be a whole number
            dispatch.cluster.discovery=pigeon               | must be one of tcp, multicast, kubernetes, database
            dispatch.store.type=Oracle                      | must be one of application, sqlite, none
            dispatch.workers.devices.limit=0                | must be positive
            dispatch.workers.devices.limit=many             | must be a whole number
            dispatch.workers.devices.rate=0                 | must be at least 0.000001
            dispatch.workers.devices.rate=NaN               | must be at least 0.000001
            dispatch.workers.devices.rate=10/s              | must be a number
            dispatch.workers.devices.timeout=soon           | must be a duration such as 100ms or 4s
            dispatch.workers.devices.timeout=-9999999999999d | must be at least 1ms
            dispatch.workers.devices.retry-after=5us        | must be at least 1ms
            dispatch.workers.devices.max-retry-after=0      | must be at least 1ms
            dispatch.workers.devices.retry-after=2000       | needs a unit, as in 2000ms, 2000s, 2000m, 2000h or 2000d
            dispatch.workers.devices.keep-keys=14           | needs a unit, as in 14ms, 14s, 14m, 14h or 14d
            dispatch.workers.devices.keep-keys=1M           | could mean minutes or months; write 1m for minutes, or days such as 30d
            dispatch.cluster.failure-detection=5000         | needs a unit, as in 5000ms, 5000s, 5000m, 5000h or 5000d
            dispatch.workers.devices.max-state=64           | needs a unit, as in 64B, 64KB or 64MB
            dispatch.workers.devices.max-state=0KB          | must be positive
            dispatch.workers.devices.max-state=9999999999TB | must be a size such as 64KB
            dispatch.workers.devices.await-store=perhaps    | must be true or false
            dispatch.workers.devices.max-attempts=0         | must be positive
            dispatch.workers.devices.max-messages=0         | must be positive
            dispatch.workers.devices.keep-keys=0            | must be at least 1ms
            dispatch.workers.devices.keep-ended=-1ms        | must not be negative
            """)
    void refusalNamesPropertyValueAndWhatIsAllowed(String setting, String allowed, CapturedOutput output) {
        assertThatThrownBy(() -> UnstartedApplication.in(dispatch).run("--" + setting))
                .rootCause()
                .isInstanceOf(StartRefusedException.class);

        assertRefused(output.getAll(), setting + ": " + allowed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dispatch.password", "dispatch.store.url"})
    void secretsAreNotPrinted(String setting, CapturedOutput output) {
        assertThatThrownBy(() -> UnstartedApplication.in(dispatch).run("--" + setting + "=sesame"))
                .hasStackTraceContaining(setting + "=***: must ")
                .satisfies(failure -> assertThat(failure).rootCause().hasMessageNotContaining("sesame"));

        assertThat(output.getAll()).doesNotContain("sesame");
    }

    @Test
    @Slow
    void wrongSettingsOfAKindAreRefused() {
        ScriptedJobs script = new ScriptedJobs();
        assertThatThrownBy(() -> script.in(dispatch).run("--dispatch.workers.jobs.limit=-1"))
                .hasRootCauseMessage("dispatch.workers.jobs.limit=-1: must be positive");
        assertThatThrownBy(() -> script.in(dispatch).run("--dispatch.workers.jobs.timout=5s"))
                .hasMessageContaining("dispatch.workers.jobs.timout");
    }

    private static void assertRefused(String output, String line) {
        assertThat(output.lines()).contains(line).noneMatch(each -> each.startsWith("\tat "));
    }
}
