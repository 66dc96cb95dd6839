package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A center with default settings is killed, and starts again. */
class KilledCenterIT {
    @RegisterExtension
    static final ProcessCluster cluster = ProcessCluster.ofImmortals(Duration.ofSeconds(4));

    @AfterEach
    void kill() {
        cluster.kill();
    }

    @Test
    void killedCenterKeepsEachHeroThatItAcknowledged(@TempDir Path folder) {
        Map<String, String> settings =
                Map.of("PORT", "0", "DISPATCH_STORE", "", "DISPATCH_STORE_FILE", "" + folder.resolve("heroes.db"));
        CenterProcess center = cluster.start(settings);

        center.api().enlist(101);
        center.kill();

        assertThat(cluster.start(settings).api().census().heroes().size()).isEqualTo(101);
    }
}
