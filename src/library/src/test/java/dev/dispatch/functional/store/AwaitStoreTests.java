package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** By default, a turn begins only when the store has the result of the last one. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class AwaitStoreTests {
    private static final int SUBSCRIPTIONS = 200;

    /** Charges much more often than a store gets deferred results. */
    static final class SubscriptionWorker implements Worker<Integer> {
        final Map<String, Set<Instant>> periodsByKey = new ConcurrentHashMap<>();

        @Override
        public Integer turn(Integer charges, Turn turn) {
            periodsByKey
                    .computeIfAbsent(turn.id(), key -> ConcurrentHashMap.newKeySet())
                    .add(turn.dueAt());
            return charges + 1;
        }

        @Override
        public Schedule schedule(Integer charges) {
            return Schedule.every(Duration.ofMillis(50));
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final SubscriptionWorker worker = new SubscriptionWorker();

    @TempDir
    Path folder;

    @Test
    void noPeriodGetsAUsedIdAfterACrashOfAllInstances() {
        String url = TestDatabase.POSTGRESQL.create(folder);
        var crashed = start(url);
        Workers<Integer> before = workers(crashed, "subscriptions");
        before.enlist(IntStream.range(0, SUBSCRIPTIONS).boxed().collect(Collectors.toMap(n -> "No. " + n, n -> 0)));
        await().until(() -> before.stream().allMatch(each -> each.state() >= 10));

        EngineInternals.crash(crashed);
        dispatch.closeInstances();
        int used = worker.periodsByKey.size();
        start(url);
        await().until(() -> worker.periodsByKey.size() > used + 5 * SUBSCRIPTIONS);

        assertThat(worker.periodsByKey.values())
                .filteredOn(periods -> periods.size() > 1)
                .isEmpty();
    }

    @Test
    void storedWorkersOfAnUnknownKindAreReported(CapturedOutput log) {
        String url = TestDatabase.SQLITE.createAsRecommended(folder);
        DispatchExtension.<Integer>workers(start(url), "subscriptions").enlist("Ada", 0);
        dispatch.closeInstances();

        new ScriptedJobs().in(dispatch).storingIn(dispatch.pool(url)).run();

        await().untilAsserted(() ->
                assertThat(log).contains("has workers of subscriptions, but this application has no such"));
    }

    private ConfigurableApplicationContext start(String url) {
        return dispatch.application(EngineInternals.EngineOnly.class)
                .beans(context -> context.registerBean("subscriptions", SubscriptionWorker.class, () -> worker))
                .storingIn(dispatch.pool(url))
                .run();
    }
}
