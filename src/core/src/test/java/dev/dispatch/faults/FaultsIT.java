package dev.dispatch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.NeedsNetworks;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three rows of {@code bin/measure faults}, side by side and without their limits of time. */
@NeedsNetworks
class FaultsIT {
    @Test
    void onlyOneSideActsAndNoChangeIsLost(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path logs) {
        List<Scenario> scenarios = List.of(Scenario.CUT_OFF, Scenario.CUT_APART, Scenario.DEFAULT_DISCOVERY);

        List<Row> rows = MeasureFaults.run(scenarios, 1, MeasureFaults.java(), logs);

        assertThat(rows).as("the logs are in " + logs).allSatisfy(row -> {
            assertThat(row.violations()).isEmpty();
            assertThat(row.get(Row.Count.ACKNOWLEDGED)).isPositive();
        });
    }
}
