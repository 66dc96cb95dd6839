package dev.dispatch.center.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Logins while centers fail. */
@Slow
class LoginsTests {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void logoutOnEitherSideOfASplitHoldsAfterTheMerge() {
        List<TestCenter> centers = cluster.start("Gotham", "Metropolis", "Capitol");
        Logins majority = centers.get(0).bean(Logins.class);
        Logins minority = centers.get(2).bean(Logins.class);
        UUID endedByMajority = majority.begin();
        UUID endedByMinority = majority.begin();
        UUID kept = majority.begin();

        cluster.split(centers.get(2));
        majority.end(endedByMajority);
        minority.end(endedByMinority);
        UUID begunByMinority = minority.begin();
        cluster.heal(centers.get(2));

        await().untilAsserted(() -> assertThat(centers)
                .allSatisfy(center -> assertThat(List.of(endedByMajority, endedByMinority, kept, begunByMinority))
                        .filteredOn(center.bean(Logins.class)::isActive)
                        .containsExactly(kept, begunByMinority)));
    }

    @Test
    void drainedCenterKnowsTheLoginsUntilTheLastActiveCenterIsLost() {
        List<TestCenter> centers = cluster.start("Gotham", "Metropolis");
        centers.get(0).setDrained(centers.get(1), true);
        UUID login = centers.get(0).bean(Logins.class).begin();
        Logins drained = centers.get(1).bean(Logins.class);
        assertThat(drained.isActive(login)).isTrue();

        centers.get(0).crash();

        assertThat(drained.isActive(login)).isFalse();
        assertThatThrownBy(drained::begin)
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("bin/cluster resume");
    }
}
