package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.store.StoreStatus;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Compares the store of running centers with their heroes. */
final class RunningStore {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private RunningStore() {}

    /** Lets the centers of a new cluster confirm changes. A center saves a roster only after its first beat. */
    static void beatWhenLoaded(TestCluster cluster) {
        assertThat(cluster.centers().get(0).registry().count()).isZero();
        cluster.patrol(Duration.ZERO);
    }

    /**
     * Waits until the heroes of the cluster, and no others, live in the store, and it knows that the cluster is alive.
     */
    static void awaitSaved(TestCluster cluster) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            cluster.patrol(Duration.ZERO); // only the home of a roster saves it
            TestCenter center = cluster.centers().get(0);
            assertThat(living(center))
                    .containsExactlyInAnyOrderElementsOf(center.everybody().keySet());
            assertThat(center.bean(HeroDatabase.class).runs().all()).last().returns(cluster.now(), Run::lastAliveAt);
            assertThat(cluster.centers())
                    .extracting(each -> each.bean(StoreStatus.class))
                    .allMatch(status -> status.failure() == null && status.unsaved() == 0);
        });
    }

    private static List<String> living(TestCenter center) {
        return new JdbcTemplate(center.bean(DataSource.class))
                .queryForList("SELECT name FROM heroes WHERE ended_at IS NULL", String.class);
    }

    /** Waits until the store fails with this message. Turns must go on. */
    static void awaitFailure(TestCluster cluster, TestCenter center, String failure) {
        StoreStatus status = center.bean(StoreStatus.class);
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(status.failure()).isNotNull().startsWith(failure).doesNotContain("\n");
            assertThat(status.unsaved()).isPositive();
        });
        assertThat(status.oldestUnsaved()).isPositive();
        int before = batman(center).turns();
        cluster.patrol(Duration.ofSeconds(12));
        assertThat(batman(center).turns()).isEqualTo(before + 3);
        assertThat(status.failure()).isNotNull();
    }

    static WorkerSnapshot batman(TestCenter center) {
        return center.registry().find("Batman").orElseThrow().worker();
    }
}
