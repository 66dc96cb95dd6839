package dev.dispatch.functional.cluster;

import static dev.dispatch.fixtures.ScriptedJobs.jobsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator drains an instance. */
@Slow
class DrainTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ScriptedJobs script = new ScriptedJobs();

    @Test
    void instanceIsDrainedOnlyWhenItsRunningTurnHasEnded() {
        Workers<String> jobs = jobsOf(script.in(dispatch).run());
        jobs.enlist("slow", "ignores interrupts");
        await().until(() -> script.begun.contains("slow"));
        script.in(dispatch).run();
        Instances cluster = EngineInternals.instances(dispatch.instance(0));
        await().until(() -> cluster.all().size() == 2);

        cluster.control().setDrained(cluster.all().get(0), true);

        try {
            await().until(() -> IntStream.range(0, 100).allMatch(i -> {
                jobs.enlist("quick " + i, "works");
                return jobs.find("quick " + i)
                        .orElseThrow()
                        .instance()
                        .equals(cluster.all().get(1).name());
            }));
            await().during(Duration.ofSeconds(2)).until(() -> cluster.self().state() == Instance.State.DRAINING);
        } finally {
            script.release.release();
        }
        await().until(() -> cluster.self().state() == Instance.State.DRAINED);
        assertThat(jobs.find("slow").orElseThrow().state()).isEqualTo("done");
        assertThat(script.begun).containsOnlyOnce("slow");
    }
}
