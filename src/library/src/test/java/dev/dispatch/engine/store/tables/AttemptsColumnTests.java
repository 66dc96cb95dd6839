package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.model.history.History;
import dev.dispatch.engine.model.value.ManualRuns;
import dev.dispatch.engine.model.value.WorkerEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

class AttemptsColumnTests {
    private static final History FAILED = History.of(1_000, 7, History.Outcome.FAILED, "web-1", "down", null);

    @Test
    void manualRunsAndCrashesComeBackWithOrWithoutAHistory() {
        for (AttemptsColumn column : List.of(
                new AttemptsColumn(new ManualRuns(false, true, false, 0, ManualRuns.NOT_SNOOZED), 0, null, null),
                new AttemptsColumn(
                        ManualRuns.NONE, 2, WorkerEntry.Attempt.stored("web-1", Long.MAX_VALUE, 5, true), null),
                new AttemptsColumn(
                        new ManualRuns(true, false, false, 15, 1_500),
                        1,
                        WorkerEntry.Attempt.stored("", -1, 5, false),
                        FAILED))) {
            assertThat(AttemptsColumn.read(column.write())).isEqualTo(column);
        }
    }

    @Test
    void columnWithoutManualRunsHasTheReleasedFormat() {
        assertThat(new AttemptsColumn(ManualRuns.NONE, 0, null, FAILED).write())
                .isEqualTo("1000\t7\tFAILED\t1\tweb-1\t\tdown");
        assertThat(new AttemptsColumn(ManualRuns.NONE, 0, null, null).write()).isNull();
    }
}
