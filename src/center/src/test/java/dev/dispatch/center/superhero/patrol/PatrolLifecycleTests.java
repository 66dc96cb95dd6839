package dev.dispatch.center.superhero.patrol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.map.IMap;
import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.registry.PlannedTerminations;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.grid.cluster.checks.FreezeDetector;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.testing.Slow;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.test.util.ReflectionTestUtils;

@Slow
class PatrolLifecycleTests extends SharedClusterTest {
    /** With a single center, a test can change a roster in place. */
    @RegisterExtension
    final TestCluster single = new TestCluster("dispatch.hero.max-wound=0");

    @Test
    void tasksThatFailAreCountedAndRunAgain() {
        List<String> tasks = List.of("beat", "sweep", "report");
        tasks.forEach(gotham.bean(TaskFailures.class)::of);
        Map<String, Double> before = tasks.stream().collect(Collectors.toMap(task -> task, gotham::failures));
        PatrolLifecycle patrol = lifecycle(new FailingLoop());
        patrol.start();

        await().until(() ->
                tasks.stream().allMatch(task -> gotham.failures(task) >= Objects.requireNonNull(before.get(task)) + 2));
        patrol.stop();
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "4, 1", "499, 1", "500, 2", "998, 2"})
    void nextReportIsAtAFullSecond(long nowMillis, long next) {
        assertThat(PatrolLifecycle.nextSecond(Instant.ofEpochMilli(nowMillis))).isEqualTo(Instant.ofEpochSecond(next));
    }

    @ParameterizedTest
    @CsvSource({"-5, 100", "60, 100", "130, 30", "199, 99", "200, 100", "5000, 100"})
    void aBeatMeetsTheNextDeadline(long untilDue, long untilNextBeat) {
        assertThat(PatrolLifecycle.untilNextBeat(Duration.ofMillis(untilDue), Duration.ofMillis(100)))
                .isEqualTo(Duration.ofMillis(untilNextBeat));
    }

    @Test
    void membershipIsConfirmedAgainAfterAFailure() {
        AtomicInteger questions = new AtomicInteger();
        FreezeDetector frozen = new FreezeDetector(Duration.ofSeconds(5));
        BooleanSupplier isSuspended = frozen.watch(gotham.hazelcast(), () -> {
            questions.incrementAndGet();
            throw new LinkageError("planted");
        });
        frozen.startAt(System.nanoTime() - Duration.ofSeconds(4).toNanos(), Set.of());

        for (int beat = 1; beat <= 2; beat++) {
            assertThatThrownBy(isSuspended::getAsBoolean).hasMessage("planted");
            assertThat(questions).hasValue(beat);
        }
    }

    @Test
    void latenessOfATakeoverIncludesTheTimeOfItsBeat() {
        TestCenter newcomer = cluster.start("Star City");
        cluster.awaitSafe();
        gotham.registry().enlist(400);
        cluster.patrol(Duration.ofSeconds(1));
        cluster.awaitSafe();
        newcomer.crash();
        cluster.awaitSafe();
        cluster.pass(Duration.ofSeconds(4)); // the first turns are now 1 s late
        AtomicLong beatMillis = new AtomicLong();
        InstantSource slow = () -> cluster.clock().instant().plusMillis(beatMillis.getAndSet(700));
        List<Object> events = new ArrayList<>();
        PatrolLoop loop = new Loop(events::add, new PatrolMetrics(new SimpleMeterRegistry()), slow);

        loop.beat();
        await().until(() -> TestCenter.isAnswered(loop));
        cluster.pass(Duration.ofSeconds(2));
        loop.report();

        assertThat(events)
                .filteredOn(Takeover.class::isInstance)
                .extracting("gapMillis")
                .containsOnly(1_700L);
    }

    private PatrolLifecycle lifecycle(PatrolLoop loop) {
        return new PatrolLifecycle(
                gotham.hazelcast(),
                gotham.centers().instances(),
                gotham.bean(Rosters.class),
                loop,
                gotham.bean(PlannedTerminations.class),
                gotham.bean(DispatchProperties.class),
                gotham.bean(CenterProperties.class),
                gotham.bean(TaskFailures.class));
    }

    private class Loop extends PatrolLoop {
        Loop(ApplicationEventPublisher events, PatrolMetrics metrics) {
            this(events, metrics, cluster.clock());
        }

        Loop(ApplicationEventPublisher events, PatrolMetrics metrics, InstantSource clock) {
            super(
                    gotham.bean(Rosters.class),
                    gotham.bean(TurnRules.class),
                    gotham.centers(),
                    gotham.bean(MigrationActivity.class),
                    clock,
                    gotham.bean(CenterProperties.class),
                    events,
                    metrics,
                    gotham.bean(TaskFailures.class));
        }
    }

    private final class FailingLoop extends Loop {
        FailingLoop() {
            super(event -> {}, gotham.bean(PatrolMetrics.class));
        }

        @Override
        void beat() {
            throw new LinkageError("planted");
        }

        @Override
        CompletionStage<?> sweep() {
            throw new LinkageError("planted");
        }

        @Override
        void report() {
            throw new IllegalStateException("planted");
        }
    }

    @Test
    void statusIsAnnouncedEvenIfARecorderOfTheReportFails() {
        int heroes = enlistAtGotham();
        ApplicationEventPublisher failing = event -> {
            throw new LinkageError("planted");
        };
        PatrolLoop loop = new Loop(failing, gotham.bean(PatrolMetrics.class));
        loop.beat();
        await().until(() -> TestCenter.isAnswered(loop));

        assertThatThrownBy(loop::report).hasMessage("planted");

        assertThat(gotham.centers().all())
                .filteredOn(Center::self)
                .extracting(Center::heroes)
                .containsExactly((long) heroes);
    }

    @Test
    void failureToProcessTheAnswerToABeatIsCounted() {
        enlistAtGotham();
        double before = gotham.failures("beat");
        PatrolLoop loop = new Loop(event -> {}, new PatrolMetrics(new SimpleMeterRegistry()) {
            @Override
            synchronized void count(TurnReport report) {
                throw new LinkageError("planted");
            }
        });

        loop.beat();
        await().until(() -> TestCenter.isAnswered(loop));

        assertThat(gotham.failures("beat")).isEqualTo(before + 1);
    }

    @Test
    void beatThatCannotBeSentIsNotInFlight() {
        int heroes = enlistAtGotham();
        double before = gotham.counted("dispatch.turns");
        PatrolLoop loop = new Loop(event -> {}, gotham.bean(PatrolMetrics.class));
        Object rosters = Objects.requireNonNull(ReflectionTestUtils.getField(loop, "rosters"));
        Object map = Objects.requireNonNull(ReflectionTestUtils.getField(rosters, "map"));
        ReflectionTestUtils.setField(rosters, "map", ProxyFactory.getProxy(IMap.class, (MethodInterceptor) call -> {
            throw new LinkageError("planted");
        }));

        assertThatThrownBy(loop::beat).hasMessage("planted");

        assertThat(TestCenter.isAnswered(loop)).isTrue();
        Duration beat = gotham.bean(CenterProperties.class).patrol().beat();
        assertThat(PatrolLifecycle.untilNextBeat(loop.untilDue(), beat))
                .as("no beat in between")
                .isEqualTo(beat);
        ReflectionTestUtils.setField(rosters, "map", map);
        gotham.sweep();
        cluster.pass(Duration.ofSeconds(4));
        cluster.beat();
        assertThat(gotham.counted("dispatch.turns")).isEqualTo(before + heroes);
    }

    /** Enlists heroes at all centers. Returns how many of them are at Gotham. */
    private int enlistAtGotham() {
        gotham.registry().enlist(100);
        return gotham.namesIn("Gotham").size();
    }

    @Test
    void rosterThatFailsIsCountedAndTheOthersAreReported() {
        TestCenter center = single.start("Gotham");
        center.registry().enlist(1_000); // so many that no roster is empty
        single.patrol(Duration.ofSeconds(1));
        int failing = center.hazelcast()
                .<Integer, Roster>getMap("rosters")
                .executeOnKey(0, entry -> keepTurnsOfFive(entry.getValue()));

        single.pass(Duration.ofSeconds(4));
        single.beat();

        assertThat(center.counted("dispatch.turns")).isEqualTo(1_000 - failing);
        assertThat(center.failures("roster")).isEqualTo(1);
        single.beat();
        assertThat(center.failures("roster"))
                .as("retried, but not with the next beat")
                .isEqualTo(1);
        single.pass(Duration.ofSeconds(1));
        single.beat();
        assertThat(center.failures("roster")).isEqualTo(2);
    }

    /** Makes the turn of the sixth hero fail. Returns how many heroes cannot take turns. */
    private static int keepTurnsOfFive(Roster roster) {
        Object columns = Objects.requireNonNull(ReflectionTestUtils.getField(roster, "workers"));
        int[] turns = (int[]) ReflectionTestUtils.getField(columns, "turns");
        ReflectionTestUtils.setField(columns, "turns", Arrays.copyOf(turns, 5));
        return roster.size() - 5;
    }
}
