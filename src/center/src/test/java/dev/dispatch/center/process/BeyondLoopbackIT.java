package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.NeedsNetworks;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The defaults of a center that listens beyond loopback. */
@NeedsNetworks
class BeyondLoopbackIT {
    private static final String PASSWORD = "correct horse battery";

    @RegisterExtension
    static final ProcessCluster cluster = new ProcessCluster();

    @AfterEach
    void kill() {
        cluster.kill();
    }

    @Test
    void centerBeyondLoopbackNeedsAChoiceOfItsStore() {
        CenterProcess center = cluster.startInOwnNetwork(
                Map.of("DISPATCH_BIND_ADDRESS", "0.0.0.0", "DISPATCH_PASSWORD", PASSWORD, "DISPATCH_STORE", ""));

        assertThat(center.exitStatus()).isEqualTo(1);
        assertThat(center.output().lines())
                .singleElement()
                .asString()
                .contains("DISPATCH_BIND_ADDRESS=0.0.0.0", "DISPATCH_STORE_URL", "DISPATCH_STORE=none");
    }

    @Test
    void centerBeyondLoopbackSpeaksTlsOnItsClusterPort() {
        CenterProcess center = cluster.startInOwnNetwork(Map.of(
                "DISPATCH_BIND_ADDRESS", "10.0.0.1",
                "DISPATCH_CLUSTER_MEMBERS", "10.0.0.1",
                "DISPATCH_PASSWORD", PASSWORD));
        await().atMost(Duration.ofSeconds(150)).until(() -> center.output().contains("is ready"));

        // A member without TLS would return this greeting of Hazelcast
        String greet =
                "exec 3<>/dev/tcp/10.0.0.1/%d && printf HZC >&3 && head -c 3 <&3".formatted(cluster.firstMemberPort());
        assertThat(center.inNetwork(greet)).isEqualTo("TLS");
    }
}
