package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Three centers get SIGTERM at almost the same time, while clients create and terminate heroes. */
@Nightly
class FullStopIT {
    private static final String[] CITIES = {"Gotham", "Metropolis", "Capitol"};
    private static final int STOPS = 10;
    private static final int MAX_DELAY_MILLIS = 400;

    @RegisterExtension
    static final ProcessCluster cluster = ProcessCluster.ofImmortals(Duration.ofSeconds(4))
            // so that a busy machine loses no center
            .with("DISPATCH_CLUSTER_FAILURE_DETECTION", "20s");

    @AfterEach
    void kill() {
        cluster.kill();
    }

    @Test
    void sqliteHasEachAcknowledgedChange(@TempDir Path folder) {
        cluster.with("DISPATCH_STORE", "sqlite")
                .with("DISPATCH_STORE_URL", "")
                .with("DISPATCH_STORE_FILE", folder.resolve("heroes.db").toString());
        stopAndStart(new Random(1));
    }

    @Test
    void postgresqlHasEachAcknowledgedChange() {
        cluster.with("DISPATCH_STORE", "")
                .with("DISPATCH_STORE_FILE", "")
                .with("DISPATCH_STORE_URL", PostgresqlServer.shared().createDatabase())
                .with("DISPATCH_STORE_USERNAME", PostgresqlServer.USER)
                .with("DISPATCH_STORE_PASSWORD", PostgresqlServer.PASSWORD);
        stopAndStart(new Random(2));
    }

    private void stopAndStart(Random delays) {
        List<CenterProcess> centers = cluster.start(CITIES);
        for (int stop = 1; stop <= STOPS; stop++) {
            CreatingClients clients = CreatingClients.alsoTerminating("Stop " + stop, cluster.apis(centers));
            try (clients) {
                await().until(() -> clients.terminated().size() >= 50);
                for (CenterProcess center : centers) {
                    CompletableFuture.delayedExecutor(delays.nextInt(MAX_DELAY_MILLIS), TimeUnit.MILLISECONDS)
                            .execute(center::terminate);
                }
                assertThat(centers).extracting(CenterProcess::exitStatus).containsOnly(143);
            }
            assertThat(clients.unexpected()).isEmpty();
            assertThat(centers).allSatisfy(center -> assertThat(center.output()).doesNotContain("Could not save"));

            centers = cluster.start(CITIES);
            Set<String> living = cluster.apis(centers).get(0).census().heroes().keySet();
            assertThat(clients.created())
                    .isNotEmpty()
                    .filteredOn(name -> !living.contains(name))
                    .as("lost")
                    .isEmpty();
            assertThat(clients.terminated())
                    .filteredOn(living::contains)
                    .as("back again")
                    .isEmpty();
        }
    }
}
