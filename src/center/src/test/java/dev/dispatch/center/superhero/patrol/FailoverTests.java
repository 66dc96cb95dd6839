package dev.dispatch.center.superhero.patrol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Heroes move when centers crash, leave and join. */
@Slow
class FailoverTests extends SharedClusterTest {
    private static final Duration TURN = Duration.ofSeconds(4);
    private static final Duration RECENTLY = Duration.ofSeconds(30);

    @Test
    void heroesOfACrashedCenterContinueElsewhere() {
        gotham.registry().enlist(200);
        cluster.patrol(TURN.multipliedBy(2).plusSeconds(1));
        Map<String, WorkerSnapshot> before = gotham.workers();
        Set<String> moving = gotham.namesIn("Metropolis");
        // The crash removes the counter of Metropolis, which can include heroes of earlier tests
        double rehomed = cluster.rehomed("crash") - cluster.center("Metropolis").rehomed("crash");
        cluster.awaitSafe();

        cluster.center("Metropolis").crash();

        assertThat(gotham.workers()).isEqualTo(before);
        assertThat(before.values()).extracting(WorkerSnapshot::turns).containsOnly(2);
        cluster.awaitSafe();
        cluster.pass(TURN);
        cluster.beat();
        cluster.beat();
        assertThat(gotham.workers().values()).allSatisfy(hero -> {
            assertThat(hero.turns()).isEqualTo(3);
            assertThat(hero.nextTurnAt()).isEqualTo(hero.enlistedAt() + 4 * TURN.toMillis());
        });

        // takeovers are reported once no more heroes arrive
        cluster.pass(Duration.ofSeconds(2));
        cluster.centers().forEach(TestCenter::report);
        await().untilAsserted(() -> assertThat(gotham.centers().takeoverSummary(RECENTLY))
                .hasValueSatisfying(last -> {
                    assertThat(last.reason()).isEqualTo(Placement.Reason.CRASH);
                    assertThat(last.from()).containsExactly("Metropolis");
                    assertThat(last.to()).containsExactly("Capitol", "Gotham");
                    assertThat(last.heroes()).isEqualTo(moving.size());
                    assertThat(last.gapMillis()).isEqualTo(1_000);
                    assertThat(last.complete()).isTrue();
                }));
        assertThat(cluster.rehomed("crash")).isEqualTo(rehomed + moving.size());
        cluster.pass(RECENTLY);
        assertThat(gotham.centers().takeoverSummary(RECENTLY)).isEmpty();

        cluster.awaitSafe();
        cluster.center("Capitol").crash();
        assertThat(moving)
                .as("also recorded in the backups")
                .allSatisfy(name -> assertThat(reasons(name)).startsWith("none", "CRASH"));
    }

    @Test
    void joiningCenterGetsItsShareOfHeroesAndReturnsThemWhenItLeaves() {
        gotham.registry().enlist(400);
        cluster.patrol(Duration.ofSeconds(1));

        TestCenter newcomer = cluster.start("Star City");
        cluster.awaitSize(4);
        cluster.patrol(TURN);

        Set<String> moved = gotham.namesIn("Star City");
        assertThat(moved)
                .hasSizeBetween(60, 140)
                .allSatisfy(name -> assertThat(reasons(name)).containsExactly("none", "REBALANCE"));
        assertThat(gotham.workers().values()).extracting(WorkerSnapshot::turns).containsOnly(1);
        for (int number = 0; number < 20; number++) {
            gotham.enlist("Late " + number);
            assertThat(reasons("Late " + number)).containsExactly("none");
        }

        Map<String, WorkerSnapshot> before = gotham.workers();
        newcomer.leave();
        assertThat(gotham.workers()).isEqualTo(before);
        cluster.beat();
        assertThat(gotham.namesIn("Star City")).isEmpty();
        assertThat(moved).allSatisfy(name -> assertThat(reasons(name)).containsExactly("none", "REBALANCE", "LEAVE"));
    }

    @Test
    void takeoverIsIncompleteWhenPrimaryAndBackupAreLost() {
        gotham.registry().enlist(100);
        cluster.patrol(Duration.ofSeconds(1));
        assertThat(gotham.bean(Rosters.class).askOthers()).succeedsWithin(Duration.ofSeconds(30));

        // at the same time: a new backup would exist within a second
        List.of(cluster.center("Metropolis"), cluster.center("Capitol")).parallelStream()
                .forEach(TestCenter::crash);
        await().until(() -> gotham.centers().all().size() == 1);
        assertThat(gotham.workers()).hasSizeLessThan(100);
        assertThat(gotham.bean(Rosters.class).askOthers()).as("there are none").isCompletedExceptionally();
        cluster.patrol(Duration.ofSeconds(1));
        cluster.pass(Duration.ofSeconds(2));

        await().untilAsserted(() -> {
            gotham.report();
            assertThat(gotham.centers().takeoverSummary(RECENTLY))
                    .hasValueSatisfying(last -> assertThat(last.complete()).isFalse());
        });
    }

    @Test
    void noHeroIsLostWhenACenterJoinsAndLeavesUnderLoad() throws Exception {
        gotham.registry().enlist(500);
        Set<String> expected = ConcurrentHashMap.newKeySet();
        AtomicBoolean stop = new AtomicBoolean();
        Thread load = new Thread(() -> {
            for (int i = 0; !stop.get(); i++) {
                gotham.enlist("Hero " + i);
                expected.add("Hero " + i);
                if (i % 3 == 0) {
                    gotham.registry().terminate("Hero " + i);
                    expected.remove("Hero " + i);
                }
            }
        });
        load.start();

        TestCenter newcomer = cluster.start("Star City");
        awaitGrowth(expected);
        cluster.patrol(Duration.ofSeconds(2));
        newcomer.leave();
        awaitGrowth(expected);
        stop.set(true);
        load.join();
        cluster.patrol(Duration.ofSeconds(8));

        TurnRules rules = gotham.bean(TurnRules.class);
        assertThat(gotham.workers()).hasSize(500 + expected.size()).containsKeys(expected.toArray(String[]::new));
        assertThat(gotham.workers().values()).allSatisfy(hero -> {
            assertThat(hero.nextTurnAt()).isEqualTo(rules.dueAt(hero.enlistedAt(), hero.turns()));
            assertThat(hero.nextTurnAt()).isGreaterThan(cluster.now());
        });
    }

    private static void awaitGrowth(Set<String> expected) {
        int before = expected.size();
        await().until(() -> expected.size() > before + 50);
    }

    /** Why a hero came to each of its homes. */
    private List<String> reasons(String hero) {
        return gotham.registry().lookUp(hero).placements().stream()
                .map(placement ->
                        placement.reason() == null ? "none" : placement.reason().name())
                .toList();
    }
}
