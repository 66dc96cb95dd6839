package dev.dispatch.functional.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Instances of one cluster that differ in their kinds or their store. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class UnequalInstancesTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ScriptedJobs script = new ScriptedJobs();

    static class Mails implements Worker<Integer> {
        @Override
        public Integer turn(Integer state, Turn turn) {
            return state;
        }
    }

    @Test
    void instanceWithoutAKindIsNamedAndOneWithAnotherStoreRefused(CapturedOutput log, @TempDir Path folder) {
        script.in(dispatch)
                .beans(context -> context.registerBean("mails", Mails.class))
                .run();
        script.in(dispatch).run();
        await().untilAsserted(() -> assertThat(log).containsOnlyOnce("has no Worker bean mails"));
        assertThatThrownBy(() -> script.in(dispatch)
                        .run(
                                "--dispatch.cluster.discovery=tcp",
                                "--dispatch.store.type=sqlite",
                                "--dispatch.store.file=" + folder + "/a.db"))
                .hasRootCauseInstanceOf(StartRefusedException.class);
    }
}
