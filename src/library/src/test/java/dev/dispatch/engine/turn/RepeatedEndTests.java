package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.save.LoadCause;
import dev.dispatch.engine.shard.save.OutboxReceipt;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.store.outbox.ApplyOutbox;
import dev.dispatch.engine.store.outbox.PendingRow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A load finds a worker whose last turn may be unsaved, and a row of the outbox that enlists its name again. */
class RepeatedEndTests {

    private final LoopFixture loop = new LoopFixture();
    private final long start = loop.now;

    private void load(LoadCause cause, long dueAfterMillis) {
        loop.schedule = state -> Schedule.at(Instant.ofEpochMilli(start + dueAfterMillis));
        loop.onTurn = Turn::finish;
        loop.shard = Shard.stored(ShardVersion.NONE, 1);
        loop.enlist("Ada");
        loop.now += 5_000;
        loop.shard.outbox().holdAfterLoad("Ada");
        loop.shard.finishLoad(cause, loop.now);
        loop.shard.compare(
                ShardVersion.NONE,
                Objects.requireNonNull(loop.shard.checkpoint()).to(),
                0);
    }

    private ApplyOutbox.Result enlistAgain(long writtenAfterMillis) {
        WorkerKind<String> kind = loop.kind();
        PendingRow row = new PendingRow(
                new ShardId("notes", LoopFixture.SHARD),
                new OutboxReceipt("Ada", 1, start + writtenAfterMillis),
                "ENLIST",
                new NewWorker("Ada", kind.write("second"), kind.timing("").planned(Long.MAX_VALUE)),
                null,
                1,
                false,
                false,
                false);
        var change = new ApplyOutbox.Change(row, null, ApplyOutbox.Verdict.READY, null, KeyCheck.NONE);
        ApplyOutbox.Results results = new ApplyOutbox(
                        loop.shard.saveLog().storedVersion(), List.of(change), 10, loop.now, loop.now)
                .run(loop.shard);
        return results.get(0);
    }

    @Test
    void enlistFollowsTheRepeatedTurn() {
        load(LoadCause.CRASH, 0);
        assertThat(enlistAgain(500)).isEqualTo(ApplyOutbox.Result.WAITING);

        loop.start();
        loop.pass(1_000);

        assertThat(enlistAgain(500)).isEqualTo(ApplyOutbox.Result.APPLIED);
        assertThat(loop.state()).isEqualTo("second");
    }

    @ParameterizedTest
    @CsvSource({"START, 0, 500", "CRASH, 1000, 500", "CRASH, 0, 5001"})
    void enlistIsSkippedIfTheWorkerCannotHaveEndedBeforeIt(LoadCause cause, long dueAfter, long writtenAfter) {
        load(cause, dueAfter);

        assertThat(enlistAgain(writtenAfter)).isEqualTo(ApplyOutbox.Result.APPLIED);
        assertThat(loop.state()).isEmpty();
    }
}
