package dev.dispatch.center.superhero.patrol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.superhero.registry.PlannedTermination;
import dev.dispatch.center.superhero.registry.PlannedTerminations;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class SplitTests {
    /** Rosters are merged one after another, and each may wait for a backup that is just joining. */
    private static final Duration MERGE_LIMIT = Duration.ofMinutes(2);

    @RegisterExtension
    final TestCluster cluster = new TestCluster("dispatch.hero.max-wound=0");

    /** Here, only Dispatch itself merges rosters. Hazelcast tries once, and drops what fails. */
    @RegisterExtension
    final TestCluster held = new TestCluster("dispatch.hero.max-wound=0").withHeldMerges();

    @Test
    void bothHalvesContinueAndMerge() {
        TestCenter gotham = cluster.start("Gotham", "Metropolis", "Capitol").get(0);
        TestCenter capitol = cluster.center("Capitol");
        gotham.registry().enlist(200);
        List<String> names = List.copyOf(gotham.everybody().keySet());
        cluster.patrol(Duration.ofSeconds(4));
        cluster.awaitSafe();

        cluster.split(capitol);
        cluster.awaitSafe();
        cluster.patrol(Duration.ofSeconds(4));
        Set<String> terminated = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            TestCenter side = i % 2 == 0 ? gotham : capitol;
            // the single center has lost heroes of which it held neither the primary nor the backup
            if (side.registry().terminate(names.get(i))) {
                terminated.add(names.get(i));
            }
        }
        assertThat(terminated).hasSizeGreaterThan(10);
        gotham.enlist("Batman");
        capitol.enlist("Superman");
        assertThat(gotham.registry().find("Superman")).isEmpty();
        reportTakeovers();
        double lost = cluster.rehomed("crash");
        assertThat(lost).isPositive();
        List<Boolean> liteMembersAdded = new CopyOnWriteArrayList<>();
        gotham.hazelcast().getCluster().addMembershipListener(new MembershipAdapter() {
            @Override
            public void memberAdded(MembershipEvent event) {
                liteMembersAdded.add(event.getMember().isLiteMember());
            }
        });

        cluster.heal(capitol);

        // before the next report
        await().untilAsserted(() -> assertThat(cluster.centers())
                .allSatisfy(center -> assertThat(center.centers().all())
                        .extracting(Center::city)
                        .containsExactlyInAnyOrder("Gotham", "Metropolis", "Capitol")));
        await().untilAsserted(() -> assertThat(
                        gotham.hazelcast().getMap("cities").get("Capitol"))
                .as("renewed claim")
                .hasFieldOrPropertyWithValue("member", capitol.centers().self().id()));
        // PatrolLifecycle tells a member that merges from one that starts
        await().untilAsserted(() -> assertThat(liteMembersAdded).containsExactly(false));
        cluster.patrol(Duration.ofSeconds(5));
        assertThat(cluster.centers())
                .allSatisfy(center -> assertThat(center.everybody())
                        .hasSize(202 - terminated.size())
                        .containsKeys("Batman", "Superman")
                        .doesNotContainKeys(terminated.toArray(String[]::new)));
        reportTakeovers();
        await().untilAsserted(() -> assertThat(gotham.feed()).contains("Capitol rejoined after a split"));
        assertThat(gotham.feed()).doesNotHaveDuplicates().noneMatch(text -> text.contains("from Capitol to Capitol"));
        assertThat(cluster.rehomed("crash")).isEqualTo(lost);
        assertThat(gotham.everybody().keySet())
                .allSatisfy(name -> assertThat(consecutiveCities(gotham, name)).doesNotContain("Capitol, Capitol"));
    }

    /**
     * A center that rejoins refuses changes until its rosters are merged. Otherwise a command that names a hero of this
     * side would hit its older namesake of the other side.
     */
    @Test
    void mergeGoesOnThroughASecondSplitAndRefusesChangesMeanwhile() {
        TestCenter gotham = held.start("Gotham", "Metropolis", "Capitol").get(0);
        TestCenter capitol = held.center("Capitol");
        for (int i = 0; i < 60; i++) {
            gotham.enlist("Hero " + i);
        }
        held.awaitSafe();
        held.split(capitol);
        List<String> names = List.copyOf(capitol.everybody().keySet());
        String anew = names.get(0);
        List<String> terminated = names.subList(1, 11);
        assertThat(names.subList(0, 11)).allMatch(name -> capitol.registry().terminate(name));
        capitol.enlist(anew);
        capitol.enlist("Superman");
        gotham.enlist("Batman");
        PlannedTerminations terminations = capitol.bean(PlannedTerminations.class);
        PlannedTermination plan =
                terminations.plan(WorkerSelection.named(List.of("Superman"))).orElseThrow();

        HeldMergePolicy.hold();
        try {
            held.mend(capitol);
            await().until(() -> capitol.members() == 3);
            assertThatThrownBy(() -> capitol.registry().terminate(anew))
                    .isInstanceOf(WorkersUnavailableException.class)
                    .hasMessageContaining("rejoins the others after a split");
            assertThatThrownBy(() -> terminations.undo(plan.id())).isInstanceOf(WorkersUnavailableException.class);
            held.cut(capitol);
        } finally {
            HeldMergePolicy.release();
        }
        await().until(() -> capitol.members() == 1);
        held.heal(capitol);

        await().atMost(MERGE_LIMIT)
                .untilAsserted(() -> assertThat(gotham.everybody())
                        .hasSize(52)
                        .containsKeys("Batman", "Superman")
                        .doesNotContainKeys(terminated.toArray(String[]::new)));
        await().atMost(MERGE_LIMIT)
                .ignoreException(WorkersUnavailableException.class)
                .until(() -> terminations.undo(plan.id()));
        assertThat(capitol.registry().terminate(anew)).isTrue();
        assertThat(gotham.everybody()).hasSize(51).doesNotContainKey(anew);
    }

    /** A client of the center that rejoins terminates heroes all the time. */
    @Test
    void whatACenterAcknowledgesWhileItRejoinsIsNotLost() {
        TestCenter gotham = held.start("Gotham", "Metropolis", "Capitol").get(0);
        TestCenter capitol = held.center("Capitol");
        held.split(capitol);
        for (int i = 0; i < 400; i++) {
            capitol.enlist("Hero " + i);
        }
        assertThat(capitol.everybody()).hasSize(400);
        Set<String> terminated = new HashSet<>();
        AtomicInteger next = new AtomicInteger();
        // Hazelcast calls listeners in any order: some of them after the rosters are copied
        for (int i = 0; i < 20; i++) {
            capitol.hazelcast().getLifecycleService().addLifecycleListener(event -> {
                if (event.getState() == LifecycleState.MERGING) {
                    String name = "Hero " + next.getAndIncrement();
                    try {
                        if (capitol.registry().terminate(name)) {
                            terminated.add(name);
                        }
                    } catch (WorkersUnavailableException refused) {
                        // it may be there or not
                    }
                    // together longer than merges are repeated after: none may run before the member is emptied
                    LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                }
            });
        }

        held.heal(capitol);

        await().atMost(MERGE_LIMIT)
                .untilAsserted(() -> assertThat(gotham.everybody()).hasSizeGreaterThanOrEqualTo(400 - next.get()));
        assertThat(next).hasValue(20);
        assertThat(gotham.everybody()).doesNotContainKeys(terminated.toArray(String[]::new));
    }

    /** Takeovers are reported once no more heroes arrive. */
    private void reportTakeovers() {
        cluster.pass(Duration.ofSeconds(2));
        cluster.centers().forEach(TestCenter::report);
    }

    private static String consecutiveCities(TestCenter center, String name) {
        return center.registry().lookUp(name).placements().stream()
                .map(Placement::city)
                .collect(Collectors.joining(", "));
    }
}
