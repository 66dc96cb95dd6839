package dev.dispatch.engine.spring.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.PermitSource;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@Slow
class MinimumInstancesLogTests {

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private Instance.State state = Instance.State.ACTIVE;

    @Test
    void coldStartIsNoShortageButADrainedClusterIs(CapturedOutput output) {
        Instances instances = mock(Instances.class, RETURNS_DEEP_STUBS);
        when(instances.gate()).thenReturn(new Gate(1, () -> 0, () -> state, () -> PermitSource.ALWAYS, false));
        when(instances.self().state()).then(call -> state);
        MinimumInstancesLog log = new MinimumInstancesLog(instances);

        state = Instance.State.JOINING;
        log.run();
        assertThat(output).doesNotContain("drained");

        state = Instance.State.DRAINED;
        log.run();
        log.run();
        assertThat(output).containsOnlyOnce("All remaining instances are drained");
    }
}
