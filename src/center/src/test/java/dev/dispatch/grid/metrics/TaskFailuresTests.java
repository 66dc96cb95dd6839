package dev.dispatch.grid.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastException;
import dev.dispatch.center.cluster.BackgroundQuery;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.grid.cluster.InstanceEvent;
import dev.dispatch.testing.Slow;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationEventMulticaster;

@Slow
class TaskFailuresTests extends SharedClusterTest {
    @Test
    void queryThatFailsIsCountedAndRunsAgain() {
        MeterRegistry meters = new SimpleMeterRegistry();
        BackgroundQuery<String> query =
                new BackgroundQuery<>("query", Duration.ZERO, new TaskFailures(new MicrometerMeters(meters)));

        assertThatThrownBy(() -> query.run(
                                () -> {
                                    throw new LinkageError("planted");
                                },
                                Duration.ofMinutes(1))
                        .join())
                .hasRootCauseMessage("planted");

        Counter failures =
                meters.get("dispatch.task.failures").tag("task", "query").counter();
        await().until(() -> failures.count() == 1);
        assertThat(query.run(() -> "answer", Duration.ofMinutes(1)).join()).isEqualTo("answer");
    }

    @Test
    void membershipEventsContinueAfterAListenerFails() {
        TestCenter oldest = cluster.centers().get(0);
        double before = oldest.failures("membership");
        List<InstanceEvent> events = new CopyOnWriteArrayList<>();
        ApplicationListener<PayloadApplicationEvent<?>> failing = event -> {
            if (event.getPayload() instanceof InstanceEvent change) {
                events.add(change);
                throw new LinkageError("planted");
            }
        };
        ApplicationEventMulticaster listeners = oldest.bean(ApplicationEventMulticaster.class);
        listeners.addApplicationListener(failing);
        String lost = cluster.centers().get(2).city();
        String left = cluster.centers().get(1).city();

        cluster.centers().get(2).crash();
        cluster.awaitSize(2);
        cluster.centers().get(1).leave();

        await().untilAsserted(() ->
                assertThat(events).containsExactly(new InstanceEvent.Lost(lost), new InstanceEvent.Left(left)));
        await().until(() -> oldest.failures("membership") == before + 2);
        listeners.removeApplicationListener(failing);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void interruptedTaskLogsNoError(CapturedOutput log) {
        TaskFailures failures = new TaskFailures(new MicrometerMeters(new SimpleMeterRegistry()));

        failures.of("stopped").handleError(new HazelcastException(new InterruptedException()));
        failures.of("broken").handleError(new HazelcastException("planted"));

        assertThat(log.getAll()).contains("task broken failed").doesNotContain("task stopped failed");
    }
}
