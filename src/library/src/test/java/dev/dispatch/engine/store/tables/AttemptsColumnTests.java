package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.history.History;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.ManualRuns;
import dev.dispatch.engine.shard.worker.PendingEnlist;
import dev.dispatch.engine.shard.worker.WaitReason;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttemptsColumnTests {
    private static final History FAILED = History.of(1_000, 7, History.Outcome.FAILED, "web-1", "down", null);

    @Test
    void manualRunsAndCrashesComeBackWithOrWithoutAHistory() {
        for (AttemptsColumn column : List.of(
                new AttemptsColumn(
                        new ManualRuns(false, true, false, 0, ManualRuns.NOT_SNOOZED),
                        0,
                        null,
                        WaitReason.SCHEDULE,
                        null,
                        null),
                new AttemptsColumn(
                        ManualRuns.NONE,
                        2,
                        WorkerEntry.Attempt.stored("web-1", Long.MAX_VALUE, 5, true),
                        WaitReason.PAUSED_IN_DELAY,
                        null,
                        null),
                new AttemptsColumn(
                        new ManualRuns(true, false, false, 15, 1_500),
                        1,
                        WorkerEntry.Attempt.stored("", -1, 5, false),
                        WaitReason.DELAY,
                        new PendingEnlist("{\n\t\"ü\": \"50% + \u2028\"}", Deadline.planned(Deadline.NEVER, -7), 3),
                        FAILED))) {
            assertThat(AttemptsColumn.read(column.write())).isEqualTo(column);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | 0 | down                      | SCHEDULE | PAUSED
            false | 2 | down                      | SCHEDULE | PAUSED
            true  | 0 | down                      | DELAY    | PAUSED_IN_DELAY
            true  | 1 | down                      | SCHEDULE | PAUSED
            false | 3 | Gave up after 3 attempts: | HANDLER  | GAVE_UP
            false | 0 | Gave up after 3 attempts: | SCHEDULE | PAUSED
            false | 1 | Paused, as an instance ended or ran out of memory during this turn, 3 times in a row | SCHEDULE | GAVE_UP
            """)
    void rowOfTheReleaseTellsItsWait(
            boolean isSnoozed, int attempts, String message, WaitReason active, WaitReason paused) {
        AttemptsColumn column = AttemptsColumn.read(isSnoozed ? "RUN\tfalse\t0\tSNOOZED\t1500\n" : null);
        WorkerEntry.Failure failure = new WorkerEntry.Failure(attempts, 1, 1, 1, message, 0);

        assertThat(column.waitReason(false, failure)).isEqualTo(active);
        assertThat(column.waitReason(true, failure)).isEqualTo(paused);
    }

    @Test
    void columnWithoutManualRunsHasTheReleasedFormat() {
        assertThat(new AttemptsColumn(ManualRuns.NONE, 0, null, WaitReason.SCHEDULE, null, FAILED).write())
                .isEqualTo("1000\t7\tFAILED\t1\tweb-1\t\tdown");
        assertThat(new AttemptsColumn(ManualRuns.NONE, 0, null, WaitReason.SCHEDULE, null, null).write())
                .isNull();
    }
}
