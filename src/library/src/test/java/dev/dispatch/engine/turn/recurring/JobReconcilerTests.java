package dev.dispatch.engine.turn.recurring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.springframework.util.Assert;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

class JobReconcilerTests {
    private final TestWorkers<Job> workers =
            new TestWorkers<>((job, turn) -> job, Job.class, Instant.parse("2027-01-01T00:00:00Z"));
    private final Map<UUID, List<String>> instances = new HashMap<>();
    private final JobReconciler reconciler = new JobReconciler(workers, Set.of("own"), () -> instances, workers::now);

    @Test
    void terminatedJobReturnsAfterHalfAMinute() {
        reconciler.run();
        assertThat(workers.terminate("own")).isTrue();

        assertThat(jobsAfter(29)).isEmpty();
        assertThat(jobsAfter(1)).containsExactly("own");
    }

    @Test
    void jobSurvivesARestartOfItsOnlyInstanceButNotAMinuteWithoutOne() {
        workers.enlist("other", new Job("other"));
        for (int restart = 0; restart < 2; restart++) {
            instances.put(UUID.randomUUID(), List.of("other"));
            assertThat(jobsAfter(200)).contains("other");
            instances.clear();
            assertThat(jobsAfter(60)).contains("other");
        }

        assertThat(jobsAfter(1)).containsExactly("own");
    }

    @Test
    void unreadableStateIsRepairedAndStopsNoOtherJob() {
        AtomicBoolean isDamaged = new AtomicBoolean();
        JsonMapper mapper = JsonMapper.builder()
                .addModule(new SimpleModule().addDeserializer(String.class, new ValueDeserializer<>() {
                    @Override
                    public String deserialize(JsonParser json, DeserializationContext context) {
                        Assert.state(!isDamaged.get() || !json.getString().equals("damaged"), "Damaged");
                        return json.getString();
                    }
                }))
                .build();
        TestWorkers<Job> jobs = new TestWorkers<>((job, turn) -> job, Job.class, Instant.EPOCH, mapper);
        jobs.enlist("first", new Job("damaged"));
        isDamaged.set(true);

        new JobReconciler(jobs, Set.of("first", "second"), Map::of, jobs::now).run();

        assertThat(jobs.stream().map(Status::state)).containsExactlyInAnyOrder(new Job("first"), new Job("second"));
    }

    private List<String> jobsAfter(int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            workers.pass(JobReconciler.TICK);
            reconciler.run();
        }
        return workers.stream().map(Status::name).toList();
    }
}
