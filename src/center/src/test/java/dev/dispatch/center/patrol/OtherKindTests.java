package dev.dispatch.center.patrol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.registry.LocatedWorker;
import dev.dispatch.engine.roster.Kind;
import dev.dispatch.engine.roster.StateType;
import dev.dispatch.engine.roster.WorkerName;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The engine knows no superheroes: it runs any kind of workers. */
@Tag("cluster")
class OtherKindTests {
    /** What a meter has read so far. */
    public record Reading(int readings) {
        static final StateType<Reading> TYPE = StateType.of(MethodHandles.lookup(), Reading.class, Map.of());
    }

    public record Meters(Duration turnInterval) implements Kind<Reading> {
        @Override
        public StateType<Reading> states() {
            return Reading.TYPE;
        }

        @Override
        public Reading initial() {
            return new Reading(0);
        }

        @Override
        public Reading turn(Reading meter, RandomGenerator random) {
            return new Reading(meter.readings() + 1);
        }

        @Override
        public String count(long workers) {
            return workers + " meters";
        }
    }

    @RegisterExtension
    final TestCluster cluster = new TestCluster().withKind(new Meters(Duration.ofSeconds(4)));

    @Test
    void workersSurviveACrashAndAMerge() {
        TestCenter gotham = cluster.start("Gotham", "Metropolis", "Capitol").get(0);
        TestCenter capitol = cluster.center("Capitol");
        for (int i = 0; i < 60; i++) {
            assertThat(gotham.registry().enlist(new WorkerName("Meter " + i))).isPresent();
        }
        cluster.patrol(Duration.ofSeconds(8));
        cluster.awaitSafe();

        cluster.center("Metropolis").crash();
        cluster.awaitSafe();
        cluster.patrol(Duration.ofSeconds(4));
        assertThat(gotham.everybody().values())
                .hasSize(60)
                .extracting(meter -> meter.worker().state())
                .containsOnly(new Reading(3));

        cluster.split(capitol);
        cluster.patrol(Duration.ofSeconds(4));
        gotham.registry().enlist(new WorkerName("Meter of Gotham"));
        capitol.registry().enlist(new WorkerName("Meter of Capitol"));
        cluster.heal(capitol);
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            cluster.beat();
            assertThat(gotham.everybody()).hasSize(62).containsKeys("Meter of Gotham", "Meter of Capitol");
        });
        assertThat(gotham.everybody().values())
                .extracting(LocatedWorker::worker)
                .allSatisfy(meter -> assertThat(meter.state()).isEqualTo(new Reading(meter.turns())))
                .extracting(WorkerSnapshot::turns)
                .contains(4);
    }
}
