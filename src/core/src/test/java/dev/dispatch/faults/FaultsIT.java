package dev.dispatch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.NeedsNetworks;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Some rows of {@code bin/measure faults}, without their limits of time. */
@NeedsNetworks
class FaultsIT {
    @Test
    void onlyOneSideActsAndNoChangeIsLost(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path logs) {
        List<Series> series = List.of(
                new Series(Setup.postgresql(3), List.of(Scenario.ANSWER_LOST, Scenario.CUT_OFF)),
                new Series(Setup.postgresql(2), List.of(Scenario.CUT_OFF, Scenario.KILL_ALL)),
                new Series(Scenario.DEFAULT_DISCOVERY.setups().get(0), List.of(Scenario.DEFAULT_DISCOVERY)));

        List<Row> rows = MeasureFaults.run(series, 1, MeasureFaults.java(), logs);

        assertThat(rows).as("the logs are in " + logs).allSatisfy(row -> {
            assertThat(row.violations()).isEmpty();
            assertThat(row.get(Row.Count.ACKNOWLEDGED)).isPositive();
        });
    }
}
