package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Two instances, whose threads all hang in turns that ignore interrupts. */
@Slow
class HangingTurnsTests {
    private static final int THREADS = 8;

    private final Queue<String> begun = new ConcurrentLinkedQueue<>();
    private final Semaphore answers = new Semaphore(0);
    private final int port = FreePorts.first();
    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

    @ImportAutoConfiguration(WorkersAutoConfiguration.class)
    static class Application {
        @Bean
        Worker<String> jobs(HangingTurnsTests test) {
            return (state, turn) -> {
                if (state.equals("hanging")) {
                    test.begun.add(turn.name());
                    test.answers.acquireUninterruptibly();
                }
                return "done";
            };
        }
    }

    private void start() {
        instances.add(new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .initializers(context -> context.getBeanFactory().registerSingleton("test", this))
                .properties(
                        "spring.config.name=none",
                        "spring.lifecycle.timeout-per-shutdown-phase=1s",
                        "dispatch.workers.jobs.limit=" + THREADS / 2,
                        "dispatch.cluster.name=hanging-" + port,
                        "dispatch.cluster.port=" + port,
                        "dispatch.cluster.members=127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 1))
                .run());
    }

    private Workers<String> jobs() {
        return DeviceApplication.workers(instances.get(0), "jobs");
    }

    private Stream<WorkerEntry> entries() {
        var rosters = Objects.requireNonNull(
                        instances.get(0).getBean(WorkerEngine.class).kinds().get("jobs"))
                .rosters();
        return rosters.keys().stream()
                .flatMap(rosters::pages)
                .flatMap(List::stream)
                .map(WorkerEntry::of);
    }

    private static Map<String, String> many(int count, String state) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(number -> state + number, number -> state));
    }

    @BeforeEach
    void hang() {
        start();
        start();
        jobs().enlist(many(100, "first"));
        await().until(() -> jobs().stream().map(Status::center).distinct().count() == 2);
        // After quick turns, an instance takes more turns than it has threads
        jobs().enlist(many(1_500, "quick"));
        await().until(() -> jobs().stream().allMatch(job -> job.state().equals("done")));
        jobs().enlist(many(100, "hanging"));
        await().until(() -> begun.size() == THREADS);
    }

    @AfterEach
    void stop() {
        answers.release(1_000);
        instances.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void noTurnBeginsAfterPauseOrTerminateAtAnyInstance() {
        for (int number = 0; number < 100; number += 2) {
            jobs().pause("hanging" + number);
            jobs().terminate("hanging" + (number + 1));
        }

        answers.release(1_000);

        jobs().enlist(many(100, "last"));
        await().until(() ->
                jobs().stream().allMatch(job -> job.paused() || job.state().equals("done")));
        assertThat(begun).hasSize(THREADS);
    }

    @Test
    void gracefulStopDoesNotCountAsACrash() {
        instances.get(1).close();

        answers.release(1_000);

        await().until(() -> jobs().stream().allMatch(job -> job.state().equals("done")));
        assertThat(entries().map(entry -> String.valueOf(entry.history())))
                .filteredOn(lines -> lines.contains("LOST"))
                .isEmpty();
    }
}
