package dev.dispatch.center.superhero;

import static dev.dispatch.center.superhero.Superhero.Activity.FIGHTING;
import static dev.dispatch.center.superhero.Superhero.Activity.RESTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import com.hazelcast.internal.partition.InternalPartitionService;
import com.hazelcast.test.Accessors;
import dev.dispatch.center.cluster.CenterReport;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.cluster.TakeoverSummary;
import dev.dispatch.center.cluster.TestCenter;
import dev.dispatch.center.cluster.TestCluster;
import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Heroes move when centers crash, leave, join and are drained. */
@Slow
class FailoverTests {
    private static final int HEROES = 200;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void heroesOfACrashedCenterContinueElsewhere() {
        TestCenter gotham = cluster.start("Gotham");
        TestCenter metropolis = cluster.start("Metropolis");
        cluster.start("Capitol");
        Map<String, Status<Superhero>> before = enlistAndAwaitTurns(gotham);

        metropolis.crash();

        assertContinued(gotham, before);
        assertTakeover(gotham, before, "Metropolis", Takeover.Reason.CRASH);
        assertThat(summary(gotham).orElseThrow().to()).containsExactly("Capitol", "Gotham");
    }

    @Test
    void joiningCenterGetsItsShareOfHeroesAndReturnsThemWhenItLeaves() {
        TestCenter gotham = cluster.start("Gotham");
        Map<String, Status<Superhero>> alone = enlistAndAwaitTurns(gotham);

        TestCenter metropolis = cluster.start("Metropolis");

        Map<String, Status<Superhero>> shared = assertContinued(gotham, alone);
        Set<String> moved = namesIn(shared, "Metropolis");
        assertThat(moved).hasSizeBetween(50, 150);
        await().untilAsserted(
                        () -> assertThat(rehomed(Takeover.Reason.REBALANCE)).isEqualTo(moved.size()));

        metropolis.leave();

        assertThat(assertContinued(gotham, shared))
                .allSatisfy((name, hero) ->
                        assertThat(hero.state().career().moves()).isEqualTo(moved.contains(name) ? 2 : 0));
        assertTakeover(gotham, shared, "Metropolis", Takeover.Reason.LEAVE);
    }

    @Test
    void drainedCenterHoldsNoHeroesServesAllAndTakesHeroesAgain() {
        TestCenter gotham = cluster.start("Gotham");
        TestCenter metropolis = cluster.start("Metropolis");
        Map<String, Status<Superhero>> before = enlistAndAwaitTurns(gotham);

        metropolis.setDrained(gotham, true);

        Map<String, Status<Superhero>> drained = assertContinued(gotham, before);
        assertThat(namesIn(drained, "Gotham")).isEmpty();
        assertTakeover(gotham, before, "Gotham", Takeover.Reason.DRAIN);
        assertThat(gotham.registry().enlist("Robin").instance()).isEqualTo("Metropolis");
        assertThat(gotham.registry().terminate("Robin")).isTrue();

        metropolis.setDrained(gotham, false);
        cluster.awaitSettled();

        assertThat(namesIn(assertContinued(gotham, drained), "Gotham")).hasSizeBetween(50, 150);
    }

    @Test
    void takeoverIsIncompleteWhenPrimaryAndBackupAreLost() {
        TestCenter gotham = cluster.start("Gotham");
        TestCenter metropolis = cluster.start("Metropolis");
        TestCenter capitol = cluster.start("Capitol");
        enlistAndAwaitTurns(gotham);

        // Without the pause, Hazelcast could make new backups between the two crashes
        InternalPartitionService partitions = Accessors.getPartitionService(gotham.hazelcast());
        partitions.pauseMigration();
        metropolis.crash();
        capitol.crash();
        partitions.resumeMigration();

        await().untilAsserted(() -> assertThat(summary(gotham))
                .hasValueSatisfying(last -> assertThat(last.complete()).isFalse()));
        assertThat(gotham.heroes()).hasSizeLessThan(HEROES);
    }

    @Test
    void startAfterAStopOfAllCentersIsNoTakeover(@TempDir Path folder) {
        String[] store = {"dispatch.store=sqlite", "dispatch.store.file=" + folder.resolve("heroes.db")};
        TestCenter gotham = cluster.start("Gotham", store);
        Map<String, Status<Superhero>> before = enlistAndAwaitTurns(gotham);
        gotham.leave();

        TestCenter metropolis = cluster.start("Metropolis", store);

        assertThat(assertContinued(metropolis, before).values())
                .extracting(hero -> hero.state().career().lastStay())
                .extracting("city", "reason")
                .containsOnly(tuple("Metropolis", null));
        // A takeover would be reported one interval after its first turn, with the next report
        List<CenterReport> reports = metropolis.events(CenterReport.class);
        await().until(() -> reports.size() >= 3);
        assertThat(metropolis.centers().lastTakeover()).isEmpty();
        assertThat(metropolis.feed(FeedEvent.Type.REHOMED, FeedEvent.Type.RESTORED))
                .singleElement(STRING)
                .startsWith("200 superheroes restored from ");
        metropolis.leave(); // before the folder is deleted
    }

    @Test
    void eachCenterAppliesItsOwnRules() {
        TestCenter gotham = cluster.start("Gotham", "dispatch.hero.rest-probability=1");
        cluster.start("Metropolis", "dispatch.hero.rest-probability=0");

        Map<String, Status<Superhero>> heroes = enlistAndAwaitTurns(gotham);

        assertThat(heroes.values())
                .extracting(Status::instance, hero -> hero.state().activity())
                .containsOnly(tuple("Gotham", RESTING), tuple("Metropolis", FIGHTING));

        TestCenter metropolis = cluster.centers().get(1);
        gotham.leave();

        await().untilAsserted(() -> assertThat(metropolis.heroes().values())
                .hasSize(HEROES)
                .allMatch(hero -> hero.state().activity() == FIGHTING));
    }

    private Map<String, Status<Superhero>> enlistAndAwaitTurns(TestCenter center) {
        center.enlist(HEROES);
        Map<String, Status<Superhero>> heroes = awaitTurns(center, center.heroes());
        cluster.awaitSettled();
        return heroes;
    }

    /** Waits until each hero has taken a further turn, and its last turn was at its present center. */
    private static Map<String, Status<Superhero>> awaitTurns(TestCenter center, Map<String, Status<Superhero>> before) {
        return await().ignoreException(WorkersUnavailableException.class)
                .until(
                        center::heroes,
                        now -> before.values().stream().allMatch(old -> {
                            Status<Superhero> hero = now.get(old.name());
                            return hero != null
                                    && hero.state().turns() > old.state().turns()
                                    && hero.state().career().endsIn(hero.instance());
                        }));
    }

    /** Checks that the same heroes live on, with the state that their turns lead to, and returns them. */
    private Map<String, Status<Superhero>> assertContinued(TestCenter center, Map<String, Status<Superhero>> before) {
        cluster.awaitSettled();
        Map<String, Status<Superhero>> after = awaitTurns(center, before);
        TurnRules rules = center.bean(TurnRules.class);
        assertThat(after).hasSize(HEROES).allSatisfy((name, hero) -> {
            Superhero expected = Objects.requireNonNull(before.get(name)).state();
            while (expected.turns() < hero.state().turns()) {
                expected = rules.turn(expected);
            }
            assertThat(hero.state()).isEqualTo(expected.with(hero.state().career()));
            assertThat(hero.state().career().seed()).isEqualTo(expected.career().seed());
        });
        return after;
    }

    /** Checks the banner, the metric and the careers for the heroes that have lived in a city. */
    private void assertTakeover(
            TestCenter center, Map<String, Status<Superhero>> before, String from, Takeover.Reason reason) {
        Set<String> moved = namesIn(before, from);
        await().untilAsserted(() -> assertThat(summary(center)).hasValueSatisfying(last -> {
            assertThat(last.reason()).isEqualTo(reason);
            assertThat(last.from()).containsExactly(from);
            assertThat(last.heroes()).isEqualTo(moved.size());
            assertThat(last.complete()).isTrue();
        }));
        assertThat(rehomed(reason)).isEqualTo(moved.size());
        await().until(() -> center.counted("dispatch.centers.lost") == (reason == Takeover.Reason.CRASH ? 1 : 0));
        assertThat(center.heroes().values())
                .filteredOn(hero -> moved.contains(hero.name()))
                .allSatisfy(hero -> assertThat(hero.state().career().stays())
                        .extracting(Career.Stay::reason)
                        .containsOnlyOnce(reason));
        await().untilAsserted(() ->
                assertThat(center.feed(FeedEvent.Type.REHOMED)).anyMatch(text -> text.contains("moved from " + from)));
    }

    private static Optional<TakeoverSummary> summary(TestCenter center) {
        return center.centers().takeoverSummary(Duration.ofMinutes(1));
    }

    private int rehomed(Takeover.Reason reason) {
        String tag = reason.name().toLowerCase(Locale.ROOT);
        return (int) cluster.centers().stream()
                .mapToDouble(center -> center.counted("dispatch.heroes.rehomed", "reason", tag))
                .sum();
    }

    private static Set<String> namesIn(Map<String, Status<Superhero>> heroes, String city) {
        return heroes.values().stream()
                .filter(hero -> hero.instance().equals(city))
                .map(Status::name)
                .collect(Collectors.toSet());
    }
}
