package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.hazelcast.map.IMap;
import com.hazelcast.map.LocalMapStats;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.grid.registry.RosterCommand.MergeRoster;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@Slow
class TerminationTests extends SharedClusterTest {
    private PlannedTerminations terminations;

    @BeforeEach
    void findTerminations() {
        terminations = gotham.bean(PlannedTerminations.class);
    }

    @Test
    void plannedTerminationIsExecutedWhenDue() {
        gotham.enlist("Batman", "Robin", "Alfred");
        PlannedTermination plan = plan(WorkerSelection.named(List.of("Batman", "Robin", "Batman", "Nobody")));
        assertThat(plan.count()).isEqualTo(2);

        cluster.pass(PlannedTerminations.GRACE.minusMillis(1));
        executeDue();
        assertThat(gotham.everybody()).hasSize(3);

        cluster.pass(Duration.ofMillis(1));
        executeDue();
        assertThat(gotham.everybody()).containsOnlyKeys("Alfred");
        assertThat(openPlans(gotham)).isEmpty();
        assertThat(terminations.undo(plan.id())).isFalse();
    }

    @Test
    void undoneTerminationStaysUndone() {
        gotham.enlist("Batman", "Robin");
        PlannedTermination plan = plan(WorkerSelection.matching(""));
        PlannedTerminations metropolis = cluster.center("Metropolis").bean(PlannedTerminations.class);
        await().until(() -> metropolis.planned().equals(List.of(plan)));

        assertThat(metropolis.undo(plan.id())).isTrue();
        await().until(() -> terminations.planned().isEmpty());
        merge(plan); // a late retry
        // the other side answered that the termination is undone, while the owner of the plan was frozen
        merge(plan.withState(PlannedTermination.State.BEGUN));
        cluster.pass(PlannedTerminations.GRACE);
        executeDue();

        assertThat(terminations.undo(plan.id())).isTrue();
        assertThat(gotham.everybody()).hasSize(2);
        assertThat(openPlans(gotham)).isEmpty();

        merge(plan.withState(PlannedTermination.State.DONE));
        assertThat(terminations.undo(plan.id()))
                .as("after the other side carried it out")
                .isFalse();
    }

    @Test
    void plansSurviveOwnerCrash() {
        gotham.enlist("Batman");
        List<PlannedTermination> undone = Stream.generate(() -> plan(WorkerSelection.named(List.of("Batman"))))
                .limit(8)
                .toList();
        gotham.registry().enlist(50);
        PlannedTermination plan = plan(new WorkerSelection(List.of(), "", cluster.now()));
        TestCenter owner = owner(plan);
        cluster.awaitSafe();

        owner.crash();
        TestCenter survivor = cluster.centers().get(0);
        assertThat(undone)
                .allMatch(each -> survivor.bean(PlannedTerminations.class).undo(each.id()));
        cluster.pass(PlannedTerminations.GRACE);
        executeDue();

        assertThat(survivor.registry().count()).isZero();
        assertThat(openPlans(survivor)).isEmpty();
        await().untilAsserted(() -> assertThat(survivor.feed()).containsOnlyOnce("51 superheroes were terminated"));
    }

    /** As if one side of a split began the termination, and the other side, which had the hero, merged with it then. */
    @Test
    void terminationIncludesHeroesMergedAfterItBegan() {
        gotham.enlist("Batman", "Robin");
        PlannedTermination plan = plan(WorkerSelection.matching(""));
        Rosters rosters = gotham.bean(Rosters.class);
        int key = rosters.key("Batman");
        Roster otherSide = Objects.requireNonNull(rosters.copy(key));
        gotham.hazelcast().getMap(RegistryConfiguration.ROSTERS).set(key, new HeroRoster());
        assertThat(gotham.registry().terminate(plan.id(), plan.selection())).isEqualTo(1);
        rosters.submit(key, new MergeRoster(otherSide)).toCompletableFuture().join();
        assertThat(gotham.everybody()).containsOnlyKeys("Batman");

        cluster.pass(PlannedTerminations.GRACE);
        executeDue();

        assertThat(gotham.everybody()).isEmpty();
        assertThat(openPlans(gotham)).isEmpty();
        await().untilAsserted(() -> assertThat(gotham.feed().get(0)).isEqualTo("2 superheroes were terminated"));
    }

    @Test
    void noMapOperationIsSentWithoutPlans() {
        gotham.enlist("Batman");
        LocalMapStats stats = plans(gotham).getLocalMapStats();
        long before = stats.getOtherOperationCount();

        executeDue();

        assertThat(stats.getOtherOperationCount()).isEqualTo(before);
    }

    @Test
    void emptyOrTooLargeSelectionIsNotPlanned() {
        gotham.enlist("Batman");

        assertThat(terminations.plan(WorkerSelection.matching("joker"))).isEmpty();
        assertThat(terminations.plan(WorkerSelection.named(List.of("Joker")))).isEmpty();
        assertThat(plans(gotham).keySet()).isEmpty();
        List<String> tooMany = Collections.nCopies(501, "x").stream()
                .map(x -> x + UUID.randomUUID())
                .toList();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> terminations.plan(WorkerSelection.named(tooMany)))
                .withMessageContaining("500");
    }

    @Test
    void terminationBySearchIsReportedWithItsCount() {
        gotham.enlist("Batman", "Batgirl", "BATWING", "Acrobat", "Robin", "Épée", "Le Musée");
        WorkerSelection accented = WorkerSelection.matching("É");
        assertThat(gotham.bean(HeroRosterClient.class).resolve(accented).values())
                .as("backups with another JDK do not search")
                .allSatisfy(part -> assertThat(part.search()).isNull())
                .flatExtracting(WorkerSelection::names)
                .containsExactlyInAnyOrder("Épée", "Le Musée");
        UUID command = UUID.randomUUID();
        assertThat(gotham.registry().terminate(command, accented)).isEqualTo(2);
        assertThat(gotham.registry().terminate(command, accented))
                .as("repeated")
                .isEqualTo(2);

        assertThat(gotham.bean(HeroRosterClient.class)
                        .resolve(WorkerSelection.matching("bat"))
                        .values())
                .extracting(WorkerSelection::search)
                .containsOnly("bat");
        assertThat(gotham.registry().terminate(WorkerSelection.matching("bat"))).isEqualTo(4);
        assertThat(gotham.everybody()).containsOnlyKeys("Robin");
        assertThat(gotham.registry().terminate(WorkerSelection.matching("bat"))).isZero();
        assertThat(gotham.registry().terminate("Robin")).isTrue();

        await().untilAsserted(() -> assertThat(gotham.feed().get(0)).isEqualTo("Robin was terminated"));
        assertThat(gotham.feed().get(1)).isEqualTo("4 superheroes were terminated");
    }

    private TestCenter owner(PlannedTermination plan) {
        return cluster.centers().stream()
                .filter(center -> plans(center).localKeySet().contains(plan.id()))
                .findFirst()
                .orElseThrow();
    }

    private void executeDue() {
        cluster.centers()
                .forEach(center -> center.bean(PlannedTerminations.class).executeDue());
    }

    private PlannedTermination plan(WorkerSelection selection) {
        return terminations.plan(selection).orElseThrow();
    }

    private void merge(PlannedTermination otherSide) {
        plans(gotham).executeOnKey(otherSide.id(), new PlannedTermination.MergeTermination(otherSide));
    }

    private static List<PlannedTermination> openPlans(TestCenter center) {
        return plans(center).values().stream()
                .filter(PlannedTermination::isOpen)
                .toList();
    }

    private static IMap<UUID, PlannedTermination> plans(TestCenter center) {
        return center.hazelcast().getMap("terminations");
    }
}
