package dev.dispatch.center.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.grid.member.HostName;
import dev.dispatch.testing.Slow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class PodNameTests {
    @RegisterExtension
    final TestCluster cluster = new TestCluster("dispatch.cluster.discovery=kubernetes");

    @Test
    void centerOnKubernetesAnnouncesItsPod() {
        assertThat(cluster.start("Gotham").centers().all())
                .extracting(Center::pod)
                .containsExactly(HostName.local());
    }
}
