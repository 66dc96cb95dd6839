package dev.dispatch.center.superhero.patrol;

import static dev.dispatch.grid.cluster.Instance.State.ACTIVE;
import static dev.dispatch.grid.cluster.Instance.State.DRAINED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.test.Accessors;
import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.grid.cluster.DrainRefusedException;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class DrainTests {
    private static final Duration TURN = Duration.ofSeconds(4);

    @RegisterExtension
    final TestCluster cluster = new TestCluster("dispatch.hero.max-wound=0");

    @Test
    void drainedCenterHoldsNothingServesAllAndTakesHeroesAgain() {
        List<TestCenter> centers = cluster.start("Gotham", "Metropolis", "Capitol");
        TestCenter gotham = centers.get(0); // the master of Hazelcast
        TestCenter capitol = centers.get(2);
        gotham.registry().enlist(300);
        cluster.patrol(TURN);

        capitol.setDrained(gotham, true);
        capitol.setDrained(gotham, true);
        cluster.patrol(TURN);
        cluster.awaitSize(3);

        assertThat(gotham.centers().all()).extracting(Center::state).containsExactly(DRAINED, ACTIVE, ACTIVE);
        assertThat(gotham.centers().joining()).isEmpty();
        assertThat(gotham.namesIn("Gotham")).isEmpty();
        assertThat(gotham.hazelcast().getMap("rosters").getLocalMapStats().getBackupEntryCount())
                .isZero();
        assertTurns(gotham, 2);
        gotham.enlist("Robin");
        assertThat(gotham.registry().terminate("Robin")).isTrue();

        capitol.setDrained(gotham, false);
        cluster.awaitSafe();
        cluster.patrol(TURN);

        assertThat(gotham.namesIn("Gotham")).hasSizeGreaterThan(50);
        assertTurns(capitol, 3);
        await().untilAsserted(
                        () -> assertThat(capitol.feed(FeedEvent.Type.CENTER_DRAINED, FeedEvent.Type.CENTER_RESUMED))
                                .containsExactly("Gotham takes superheroes again", "Gotham was drained"));
    }

    @Test
    void resumedMasterWritesBackupsAgain() {
        TestCenter gotham = cluster.start("Gotham", "Metropolis").get(0);
        TestCenter metropolis = cluster.center("Metropolis");
        gotham.setDrained(gotham, true);
        gotham.setDrained(gotham, false);
        cluster.awaitSafe();

        gotham.registry().enlist(300);
        gotham.crash();

        cluster.awaitSize(1);
        assertTurns(metropolis, 0);
    }

    @Test
    void lastActiveCenterHandsItsHeroesToADrainedOneWhenItLeaves() {
        TestCenter gotham = cluster.start("Gotham", "Metropolis").get(0);
        TestCenter metropolis = cluster.center("Metropolis");
        gotham.registry().enlist(300);
        gotham.setDrained(metropolis, true);
        assertThat(gotham.centers()
                        .instances()
                        .control()
                        .reserveShutdown(gotham.centers().self().id()))
                .isTrue();

        gotham.leave();

        cluster.patrol(TURN);
        assertTurns(metropolis, 1);
    }

    @Test
    void drainEndsWhenTheOnlyOtherActiveCenterCrashes() {
        TestCenter gotham = cluster.start("Gotham", "Metropolis").get(0);
        TestCenter metropolis = cluster.center("Metropolis");
        gotham.registry().enlist(300);
        var partitions = (InternalPartitionServiceImpl) Accessors.getPartitionService(gotham.hazelcast());
        partitions.pauseMigration();
        gotham.centers().instances().control().setDrained(gotham.centers().all().get(0), true);
        await().until(() -> !partitions
                .getMigrationManager()
                .getDataDisownRequestedMembers()
                .isEmpty());

        metropolis.crash();
        partitions.resumeMigration();

        await().until(() -> gotham.centers().instances().self().state() == ACTIVE);
        assertTurns(gotham, 0);
        cluster.start("Capitol");
        cluster.awaitSize(2); // and both have their share
    }

    @Test
    void minimumOfCentersStaysActive() {
        for (String city : List.of("Gotham", "Metropolis", "Capitol")) {
            cluster.startWith(city, "dispatch.cluster.minimum-centers=2");
        }
        cluster.awaitSize(3);
        TestCenter gotham = cluster.center("Gotham");
        List<Center> all = gotham.centers().all();

        gotham.centers().instances().control().setDrained(all.get(1), true);

        assertThatThrownBy(() -> cluster.center("Capitol")
                        .centers()
                        .instances()
                        .control()
                        .setDrained(all.get(2), true))
                .as("also before the first drain is known")
                .isInstanceOf(DrainRefusedException.class)
                .hasMessage("Cannot drain Capitol: DISPATCH_CLUSTER_MINIMUM_CENTERS=2 centers must stay active."
                        + " Start or resume another center first.");
    }

    @Test
    void drainedCenterThatIsCutOffStaysDrained() {
        List<TestCenter> centers = cluster.start("Gotham", "Metropolis");
        TestCenter gotham = centers.get(0);
        TestCenter metropolis = centers.get(1);
        gotham.registry().enlist(300);
        gotham.setDrained(metropolis, true);

        cluster.split(metropolis);
        cluster.patrol(TURN);

        assertThatThrownBy(() -> metropolis.enlist("Robin"))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageStartingWith("All remaining centers are drained");
        assertThatThrownBy(() -> metropolis.registry().find("Robin"))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessage("All remaining centers are drained; resume or start a center");

        cluster.heal(metropolis);
        cluster.awaitSize(2);

        assertThat(gotham.centers().all()).extracting(Center::state).containsExactly(ACTIVE, DRAINED);
        assertTurns(metropolis, 1);
        gotham.setDrained(metropolis, false);
        cluster.awaitSafe();
        cluster.patrol(TURN);
        assertTurns(metropolis, 2);
    }

    @Test
    void drainThatOutlastsTheFirstRequestOfHazelcastCompletes() {
        List<TestCenter> centers = cluster.start("Gotham", "Metropolis");
        TestCenter gotham = centers.get(0);
        TestCenter metropolis = centers.get(1);
        gotham.registry().enlist(300);
        var partitions = (InternalPartitionServiceImpl) Accessors.getPartitionService(gotham.hazelcast());
        partitions.onDemoteRequest(metropolis.hazelcast().getCluster().getLocalMember());

        gotham.setDrained(metropolis, true);
        gotham.setDrained(metropolis, false);

        cluster.awaitSafe();
        cluster.patrol(TURN);
        assertThat(gotham.namesIn("Metropolis")).isNotEmpty();
        assertTurns(gotham, 1);
    }

    private static void assertTurns(TestCenter center, int turns) {
        assertThat(center.workers().values())
                .hasSize(300)
                .extracting(WorkerSnapshot::turns)
                .containsOnly(turns);
    }
}
