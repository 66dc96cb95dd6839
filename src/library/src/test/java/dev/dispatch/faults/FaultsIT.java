package dev.dispatch.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.dispatch.testing.NeedsNetworks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** Some rows of {@code bin/measure faults}, without their limits of time. */
@NeedsNetworks
class FaultsIT {
    /** A starved machine must not add faults of its own. With the default, a pause of 5 s would be a freeze. */
    private static final String[] SETTINGS = {"--dispatch.cluster.failure-detection=10s"};

    @Test
    void onlyOneSideActsAndNoChangeIsLost(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path logs) throws IOException {
        List<String> command = new ArrayList<>(InstanceCommand.plain());
        command.addAll(List.of(SETTINGS));
        Setup undiscovered = Scenario.LOOPBACK_DISCOVERY.setups().get(0);
        try (Cluster cluster = new Cluster(Setup.postgresql(3), command, logs.resolve("faults"));
                Cluster apart = new Cluster(undiscovered, InstanceCommand.plain(), logs.resolve("discovery"))) {
            cluster.start(3);
            assertSurvives(cluster, Scenario.ANSWER_LOST);

            // This scenario and the splits mostly wait, so they run side by side
            apart.start(1, undiscovered.settings().toArray(String[]::new));
            CompletableFuture<Void> refusal = CompletableFuture.runAsync(
                    () -> assertSurvives(apart, Scenario.LOOPBACK_DISCOVERY), new SimpleAsyncTaskExecutor());

            assertSurvives(cluster, Scenario.CUT_OFF);
            cluster.stop(cluster.instances().subList(0, 1));
            assertSurvives(cluster, Scenario.CUT_OFF); // now each side has half
            assertSurvives(cluster, Scenario.KILL_ALL);
            assertSurvives(cluster, Scenario.CONTROL);
            refusal.join();
        }
    }

    private static void assertSurvives(Cluster cluster, Scenario scenario) {
        Row row = new Row(Setup.postgresql(cluster.instances().size()), scenario);

        assertThatNoException().isThrownBy(() -> Series.runOnce(cluster, row));

        assertThat(row.violations())
                .as("%s; the logs are in %s", row, cluster.folder())
                .isEmpty();
        assertThat(row.get(Row.Count.ACKNOWLEDGED)).isPositive();
    }
}
