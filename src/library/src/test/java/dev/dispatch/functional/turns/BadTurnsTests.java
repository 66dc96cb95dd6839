package dev.dispatch.functional.turns;

import static dev.dispatch.fixtures.ScriptedJobs.awaitState;
import static dev.dispatch.fixtures.ScriptedJobs.jobsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Turns that fail, hang, or leave things behind in their thread. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class BadTurnsTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ScriptedJobs script = new ScriptedJobs();

    @Test
    void badTurnsEndInOneLineAndDelayNoOthers(CapturedOutput log) throws IOException {
        var instance = script.in(dispatch).run("--dispatch.workers.jobs.timeout=1s");
        PrometheusMeterRegistry meters = instance.getBean(PrometheusMeterRegistry.class);
        Workers<String> jobs = jobsOf(instance);
        jobs.enlist("Ada", "throws");
        jobs.enlist("Bob", "hangs");
        jobs.enlist("Cid", "ignores interrupts");
        await().untilAsserted(() -> assertThat(log)
                .contains(
                        "A turn of Ada (jobs) failed: IOException: no answer",
                        "s, the limit of dispatch.workers.jobs.timeout",
                        "A turn of Cid (jobs) is stuck"));
        jobs.enlist("Dan", "works");
        awaitState(jobs, "Dan", "done");
        assertThat(script.begun).containsOnlyOnce("Cid");
        assertThat(log).doesNotContain("\tat dev.dispatch.worker");

        jobs.pause("Dan");
        String metrics = meters.scrape();
        assertThat(metrics)
                .contains(
                        "dispatch_workers_alive{kind=\"jobs\"} 4.0",
                        "dispatch_workers_failing{kind=\"jobs\"} 2.0",
                        "dispatch_workers_paused{kind=\"jobs\"} 1.0",
                        "dispatch_workers_turns_seconds_count{kind=\"jobs\",outcome=\"completed\"} 1");
        for (String file : List.of("deploy/observability/prometheus/alerts.yml", "docs/library/reference.md")) {
            assertThat(Pattern.compile("dispatch_workers_\\w+")
                            .matcher(Files.readString(Path.of(file)))
                            .results()
                            .map(MatchResult::group))
                    .isNotEmpty()
                    .allMatch(metrics::contains);
        }

        jobs.terminate("Bob");
        script.release.release();
        awaitState(jobs, "Cid", "done");
        assertThat(log).containsPattern("Cid \\(jobs\\) took \\d+ ms, longer than dispatch.workers.jobs.timeout");
        assertThat(meters.get("dispatch.workers.timeouts").counter().count()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void eachTurnBeginsWithACleanThread() {
        Workers<String> jobs = jobsOf(script.in(dispatch).run("--dispatch.workers.jobs.limit=1"));
        for (int round = 0; round < 5; round++) {
            jobs.put("Ada", "leaves things behind");
            awaitState(jobs, "Ada", "done");
            jobs.put("Bob", "looks");
            await().until(() -> !jobs.find("Bob").orElseThrow().state().equals("looks"));
            assertThat(jobs.find("Bob").orElseThrow().state()).isEqualTo("null null null");
        }
    }
}
