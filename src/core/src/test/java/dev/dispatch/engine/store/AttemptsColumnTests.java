package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.history.History;
import dev.dispatch.engine.roster.application.ManualRuns;
import java.util.List;
import org.junit.jupiter.api.Test;

class AttemptsColumnTests {
    private static final History FAILED = History.of(1_000, 7, History.Outcome.FAILED, "web-1", "down", null);

    @Test
    void manualRunsComeBackWithOrWithoutAHistory() {
        for (AttemptsColumn column : List.of(
                new AttemptsColumn(new ManualRuns(true, false, 0), null),
                new AttemptsColumn(new ManualRuns(false, false, 15), FAILED))) {
            assertThat(AttemptsColumn.read(column.write())).isEqualTo(column);
        }
    }

    @Test
    void columnWithoutManualRunsHasTheReleasedFormat() {
        assertThat(new AttemptsColumn(ManualRuns.NONE, FAILED).write()).isEqualTo("1000\t7\tFAILED\t1\tweb-1\t\tdown");
        assertThat(new AttemptsColumn(ManualRuns.NONE, null).write()).isNull();
    }
}
