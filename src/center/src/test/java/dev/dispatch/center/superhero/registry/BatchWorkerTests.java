package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyMap;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.center.superhero.Career;
import dev.dispatch.center.superhero.HeroEvent;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BatchWorkerTests {
    private static final Instant START = Instant.parse("2030-01-02T03:04:05Z");

    private final TestWorkers<Superhero> enlisted = new TestWorkers<>(new IdleHero(), Superhero.class, START);
    private final Workers<Superhero> heroes = mock(delegatesTo(enlisted));
    private final List<Object> events = new ArrayList<>();
    private final WorkerInstances instances = mock();
    private final TestWorkers<Batch> batches =
            new TestWorkers<>(new BatchWorker(heroes, instances, enlisted.clock(), events::add), Batch.class, enlisted);

    BatchWorkerTests() {
        when(instances.ownName()).thenReturn("Gotham");
    }

    @Test
    void smallBatchGetsNamesWithoutNumbers() {
        run("batch", 1, 60);

        assertThat(enlisted.stream().map(Status::name)).hasSize(60).noneMatch(name -> name.matches(".*\\d"));
    }

    @Test
    void batchHasItsExactCountWhenNamesAreTaken() {
        // There are only about ten thousand names without a number
        for (int batch = 1; batch <= 12; batch++) {
            run("batch " + batch, 1_000L * batch, 1_000);

            assertThat(count()).isEqualTo(1_000L * batch);
        }
    }

    @Test
    void heroWithATakenNameKeepsItsState() {
        String name = new HeroNameGenerator(1).plain(1).get(0);
        Superhero stranger = Superhero.newcomer(Career.begin(7, "Capitol", 0));
        enlisted.enlist(name, stranger);

        run("batch", 1, 10);

        assertThat(count()).isEqualTo(11);
        assertThat(enlisted.find(name).orElseThrow().state()).isEqualTo(stranger);
    }

    @Test
    void repeatedChunkEnlistsNobodyTwice() {
        doAnswer(call -> {
                    enlisted.enlist(call.<Map<String, Superhero>>getArgument(0));
                    throw new WorkersUnavailableException("The answer was lost", null);
                })
                .doAnswer(delegatesTo(enlisted))
                .when(heroes)
                .enlist(anyMap());

        run("batch", 1, 6_000);
        assertThat(count()).as("before the retry").isEqualTo(5_000);
        batches.pass(Duration.ofSeconds(30));

        assertThat(count()).isEqualTo(6_000);
        assertThat(events).containsExactly(new HeroEvent.BatchEnlisted(6_000, "Gotham"));
    }

    @Test
    void batchIsKeptForAMinuteAfterItsEnd() {
        run("batch", 1, 10);

        batches.pass(Duration.ofSeconds(59));
        assertThat(batches.find("batch")).isPresent();

        batches.pass(Duration.ofSeconds(1));
        assertThat(batches.find("batch")).isEmpty();
        assertThat(count()).isEqualTo(10);
    }

    @Test
    @Timeout(60)
    void repeatedRequestKeepsTheBatchForAnotherMinute() {
        ClusterMember member = mock();
        when(member.freeBytes()).thenReturn(Long.MAX_VALUE);
        // A request waits for its batch, so time must pass while it looks
        Workers<Batch> running = mock(delegatesTo(batches));
        doAnswer(call -> {
                    batches.pass(Duration.ZERO);
                    return batches.find(call.getArgument(0));
                })
                .when(running)
                .find(any());
        Batches requests = new Batches(running, member, batches.clock());

        for (int request = 0; request < 3; request++) {
            requests.enlist(10, "key", () -> {});
            batches.pass(Duration.ofSeconds(50));
        }
        assertThat(count()).isEqualTo(10);

        batches.pass(Duration.ofSeconds(10));
        requests.enlist(10, "key", () -> {});
        assertThat(count()).isEqualTo(20);
    }

    private void run(String name, long seed, int count) {
        batches.enlist(name, Batch.of(seed, count, batches.now()));
        batches.pass(Duration.ZERO);
    }

    private long count() {
        return enlisted.count(WorkerQuery.all());
    }
}
