package dev.dispatch.engine.background;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.HazelcastException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class TaskFailuresTests {
    @Test
    void interruptedTaskLogsNoError(CapturedOutput log) {
        TaskFailures failures = new TaskFailures(new MicrometerMeters(new SimpleMeterRegistry()));

        failures.of("stopped").handleError(new HazelcastException(new InterruptedException()));
        failures.of("broken").handleError(new HazelcastException("planted"));

        assertThat(log.getAll()).contains("task broken failed").doesNotContain("task stopped failed");
    }
}
