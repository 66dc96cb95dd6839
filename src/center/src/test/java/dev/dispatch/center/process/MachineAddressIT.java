package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.NeedsNetworks;
import dev.dispatch.testing.Nightly;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Centers on a machine with a network of its own. */
@NeedsNetworks
@Nightly
class MachineAddressIT {
    @RegisterExtension
    static final ProcessCluster cluster = new ProcessCluster()
            .with("DISPATCH_BIND_ADDRESS", "0.0.0.0")
            .with("DISPATCH_CLUSTER_MEMBERS", "10.0.0.1")
            // The tests read the page without a browser
            .with("DISPATCH_READING_OPEN", "true")
            .with("DISPATCH_PASSWORD", "known to the tests");

    @Test
    void centerWithoutMembersSaysThatItIsAloneUntilItFindsAnother() {
        Map<String, String> settings =
                Map.of("DISPATCH_CLUSTER_MEMBERS", "127.0.0.1", "DISPATCH_CLUSTER_NAME", "alone");
        String warning = "Gotham finds no other instance. It listens beyond loopback without DISPATCH_CLUSTER_MEMBERS";

        CenterProcess gotham = cluster.startInOwnNetwork(settings);

        await().atMost(Duration.ofSeconds(150)).until(() -> readiness(gotham).contains(" 200"));
        await().untilAsserted(() ->
                assertThat(get(gotham, "/actuator/health/cluster")).contains(" 503", "ALONE", warning));
        assertThat(get(gotham, "/actuator/health")).contains(" 200", warning);
        assertThat(get(gotham, "/actuator/metrics/dispatch.center.alone")).contains("\"value\":1.0");
        assertThat(get(gotham, "/")).contains(warning);

        CenterProcess metropolis = cluster.startInNetworkOf(gotham, settings);

        await().atMost(Duration.ofSeconds(150))
                .until(() -> get(gotham, "/actuator/health/cluster").contains(" 200"));
        assertThat(get(gotham, "/")).doesNotContain(warning);
        assertThat(gotham.output())
                .containsOnlyOnce("Gotham finds no other instance. It listens beyond loopback")
                .contains("Gotham has found other instances");
        metropolis.kill();
        gotham.kill();
    }

    /** As after {@code docker network disconnect} and {@code connect}. */
    @Test
    void centerIsNotReadyWithoutItsAddressAndEndsIfOthersContinueItsHeroes() {
        CenterProcess gotham = cluster.startInOwnNetwork(Map.of("CITY_NAME", "Gotham", "PORT", "4900"));
        await().atMost(Duration.ofSeconds(150)).until(() -> gotham.output().contains("Gotham is ready"));
        await().untilAsserted(() -> assertThat(readiness(gotham))
                .contains(" 200", "no other center answers at DISPATCH_CLUSTER_MEMBERS=10.0.0.1"));

        // Alone, it goes on with another address: its heroes live only here
        gotham.inNetwork("ip address delete 10.0.0.1/24 dev eth0; ip address add 10.0.0.2/24 dev eth0");
        await().until(() -> readiness(gotham).contains("10.0.0.1 is no longer an address of this machine"));
        await().during(Duration.ofSeconds(10)).until(() -> readiness(gotham).contains(" 503"));

        gotham.inNetwork("ip address delete 10.0.0.2/24 dev eth0; ip address add 10.0.0.1/24 dev eth0");
        await().until(() -> readiness(gotham).contains(" 200"));
        CenterProcess metropolis = cluster.startInNetworkOf(gotham, Map.of("CITY_NAME", "Metropolis", "PORT", "4901"));
        await().atMost(Duration.ofSeconds(150)).until(() -> metropolis.output().contains("Metropolis is ready"));
        await().until(() -> !readiness(gotham).contains("alone"));

        gotham.inNetwork("ip address delete 10.0.0.1/24 dev eth0; ip address add 10.0.0.2/24 dev eth0");
        assertThat(gotham.exitStatus()).isEqualTo(2);
        assertThat(gotham.output().lines().map(line -> line.replaceFirst("^\\S+ ERROR \\S+ +", "")))
                .endsWith(
                        "Gotham lost its address 10.0.0.1 and needs a new start to use 10.0.0.2; this instance ends",
                        "No workers run here until the application is started again");
    }

    private static String readiness(CenterProcess center) {
        return get(center, "/actuator/health/readiness");
    }

    private static String get(CenterProcess center, String path) {
        return center.inNetwork(". bin/common.sh && DISPATCH_PASSWORD='known to the tests' get 4900 " + path);
    }
}
