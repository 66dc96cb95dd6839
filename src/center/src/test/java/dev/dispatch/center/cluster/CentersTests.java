package dev.dispatch.center.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Member;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@Slow
class CentersTests extends SharedClusterTest {
    @Test
    void everyCenterListsAllCentersOldestFirst() {
        UUID[] oldestFirst = gotham.hazelcast().getCluster().getMembers().stream()
                .map(Member::getUuid)
                .toArray(UUID[]::new);

        assertThat(cluster.centers()).allSatisfy(center -> {
            List<Center> all = center.centers().all();
            assertThat(all).extracting(Center::id).containsExactly(oldestFirst);
            assertThat(all).extracting(Center::pod).containsOnly("");
            assertThat(all).filteredOn(Center::self).extracting(Center::city).containsExactly(center.city());
            assertThat(all).extracting(Center::startedAt).allMatch(Instant.ofEpochMilli(cluster.now())::isAfter);
        });
        assertThat(centers().shutDown(UUID.randomUUID())).isFalse();
    }

    @Test
    void takenCityIsRefusedWithoutDisturbingTheCluster() {
        gotham.registry().enlist(100);
        cluster.patrol(Duration.ofSeconds(1));

        assertThatThrownBy(() -> cluster.start("Gotham"))
                .hasRootCauseInstanceOf(StartRefusedException.class)
                .rootCause()
                .hasMessage("CITY_NAME Gotham is taken by the center at "
                        + centers().self().url() + "; choose another, or leave it unset for the next free one");
        cluster.patrol(Duration.ofSeconds(1));

        assertThat(centers().all()).hasSize(3);
        assertThat(gotham.everybody().values())
                .allSatisfy(hero -> assertThat(hero.worker().epoch()).isZero());
    }

    @Test
    void centerKeepsItsPlaceForFifteenMinutesAfterItsEnd() {
        UUID metropolis = cluster.center("Metropolis").centers().self().id();
        UUID capitol = cluster.center("Capitol").centers().self().id();
        assertThat(centers().instances().membershipView().whyMovedFrom(metropolis))
                .isEqualTo(Placement.Reason.REBALANCE);

        assertThat(centers().instances().isOutnumbered()).isFalse();
        cluster.center("Metropolis").crash();
        cluster.center("Capitol").crash();
        cluster.awaitSize(1);
        assertThat(centers().instances().isOutnumbered()).isTrue();
        assertThat(gone())
                .hasSize(2)
                .allSatisfy(lost -> assertThat(lost.state()).isEqualTo(Instance.State.LOST));
        assertThat(centers().instances().membershipView().whyMovedFrom(capitol)).isEqualTo(Placement.Reason.CRASH);
        assertThat(centers().instances().nameOf(capitol)).contains("Capitol");

        TestCenter newcomer = cluster.start("");
        cluster.awaitSize(2);
        assertThat(centers().instances().isOutnumbered())
                .as("one of the two is replaced")
                .isFalse();
        assertThat(newcomer.city()).as("the first that is free").isEqualTo("Metropolis");
        assertThat(gone()).extracting(Center::city).containsExactly("Capitol");
        assertThat(centers().joining()).isEmpty();

        assertThat(centers().places())
                .extracting(place -> place.center().city())
                .containsExactly("Gotham", "Metropolis", "Capitol");
        UUID left = newcomer.centers().self().id();
        newcomer.leave();
        assertThat(centers().instances().membershipView().whyMovedFrom(left)).isEqualTo(Placement.Reason.LEAVE);
        cluster.pass(Duration.ofMinutes(15).minusSeconds(1));
        assertThat(gone()).extracting(Center::id).containsExactly(left, capitol);
        assertThat(gone()).extracting(Center::state).containsExactly(Instance.State.LEAVING, Instance.State.LOST);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(gone()).isEmpty();
    }

    private List<Center> gone() {
        return centers().places().stream()
                .filter(Centers.Place::vacant)
                .map(Centers.Place::center)
                .toList();
    }

    @Test
    void memberWithAClaimAndNoStatusIsJoining() {
        LocalCenter metropolis = cluster.center("Metropolis").centers().self();
        ForgottenCenters.forget(centers(), metropolis.id());

        await().untilAsserted(() -> assertThat(centers().joining())
                .singleElement()
                .satisfies(joining -> {
                    assertThat(joining.id()).isEqualTo(metropolis.id());
                    assertThat(joining.city()).isEqualTo("Metropolis");
                    assertThat(joining.url()).isEqualTo(metropolis.url());
                    assertThat(joining.state()).isEqualTo(Instance.State.JOINING);
                    assertThat(joining.startedAt()).isEqualTo(Instant.ofEpochMilli(cluster.now()));
                }));

        cluster.awaitSize(3);
        assertThat(centers().joining()).isEmpty();
    }

    @Test
    void onlyTheChosenCenterIsToldToShutDown() {
        List<TestCenter> centers = cluster.centers();
        List<List<ShutdownRequested>> requests = centers.stream()
                .map(center -> center.events(ShutdownRequested.class))
                .toList();

        assertThat(centers().shutDown(centers.get(1).centers().self().id())).isTrue();

        await().untilAsserted(() -> assertThat(requests).extracting(List::size).containsExactly(0, 1, 0));
    }

    @Test
    void lastCenterIsNotReservedForShutdown() {
        assertThat(cluster.centers().parallelStream().map(CentersTests::reserve))
                .as("at the same time")
                .contains(false);

        cluster.clear();
        assertThat(cluster.centers().stream().map(CentersTests::reserve)).containsExactly(true, true, false);
        assertThat(reserve(cluster.centers().get(0))).as("again").isTrue();
    }

    private Centers centers() {
        return gotham.centers();
    }

    private static boolean reserve(TestCenter center) {
        return center.centers()
                .instances()
                .control()
                .reserveShutdown(center.centers().self().id());
    }
}
