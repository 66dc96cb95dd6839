package dev.dispatch.engine.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.SaveLog.Comparison;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.save.Acknowledgment;
import dev.dispatch.engine.shard.save.OutboxReceipt;
import dev.dispatch.engine.shard.save.RejectedWorker;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How a copy of a shard relates to the version in the store. */
class SaveLogTests {

    private final Shard owner = Shard.stored(new ShardVersion(7, 7), 1);

    private static void enlist(Shard shard, String... names) {
        shard.commands()
                .enlist(
                        UUID.randomUUID(),
                        NewWorkers.of(Stream.of(names)
                                .map(name -> new NewWorker(name, new byte[] {1}, Deadline.planned(1, 1)))
                                .toList()),
                        1);
    }

    private static ShardCheckpoint checkpoint(Shard shard) {
        return Objects.requireNonNull(shard.checkpoint());
    }

    private static Comparison show(Shard shard, ShardVersion found) {
        return shard.compare(shard.saveLog().storedVersion(), found, 1);
    }

    private ShardCheckpoint save() {
        ShardCheckpoint saved = checkpoint(owner);
        assertThat(show(owner, saved.to())).isEqualTo(Comparison.PASSED);
        return saved;
    }

    private Shard backup() {
        return Shard.of(owner.snapshot());
    }

    @Test
    void shardIsLoadedOnlyWhenTheStoreHasItsFreshVersion() {
        show(owner, new ShardVersion(7, 7));
        assertThat(owner.isLoaded()).isFalse();
        assertThat(show(owner, ShardVersion.NONE)).isEqualTo(Comparison.DIVERGED);

        ShardVersion fresh = save().to();

        assertThat(owner.isLoaded()).isTrue();
        assertThat(checkpoint(Shard.stored(new ShardVersion(7, 7), 2)).to()).isNotEqualTo(fresh);
    }

    @Test
    void backupSavesOnlyWhatFollowsTheLateCommitOfItsFormerOwner() {
        save();
        Shard backup = backup();
        enlist(owner, "Ada");
        enlist(backup, "Ada");
        ShardVersion late = checkpoint(owner).to();
        backup.saveLog().recordCheckpoint();
        enlist(backup, "Bob");

        assertThat(show(backup, late)).isEqualTo(Comparison.PASSED);
        assertThat(checkpoint(backup).from()).isEqualTo(late);
        assertThat(checkpoint(backup).workers())
                .extracting(WorkerSnapshot::name)
                .containsExactly("Bob");
    }

    @Test
    void copyWithAsManyButOtherChangesHasDiverged() {
        save();
        Shard backup = backup();
        enlist(owner, "Ada");
        enlist(backup, "Bob");
        ShardVersion stored = save().to();

        assertThat(checkpoint(backup).to().number()).isEqualTo(stored.number());
        assertThat(show(backup, stored)).isEqualTo(Comparison.DIVERGED);
    }

    @Test
    void storeThatWentBackGetsAllLivingWorkersOnce() {
        ShardVersion early = save().to();
        enlist(owner, "Ada");
        save();

        assertThat(show(owner, early)).isEqualTo(Comparison.WENT_BACK);

        ShardCheckpoint repair = save();
        assertThat(repair).returns(early, ShardCheckpoint::from).returns(true, ShardCheckpoint::isFull);
        assertThat(repair.workers()).hasSize(1);
        assertThat(owner.checkpoint()).isNull();
    }

    @Test
    void versionThatWasReadBeforeASaveTellsNothing() {
        ShardVersion early = save().to();
        enlist(owner, "Ada");
        save();

        assertThat(owner.compare(early, early, 2)).isEqualTo(Comparison.OUTDATED);
        assertThat(owner.isComparedIn(2)).isFalse();
        assertThat(owner.checkpoint()).isNull();
    }

    @Test
    void rejectedWorkerFailsOnlyItsOwnCallAndIsRetriedByANewOwner() {
        save();
        enlist(owner, "Ada", "Bob");
        owner.saveLog().addWaitingCaller(new UUID(0, 1), 1, () -> "Ada"::equals);
        owner.saveLog().addWaitingCaller(new UUID(0, 1), 2, () -> "Bob"::equals);
        owner.saveLog().reject(List.of(new RejectedWorker("Ada", "too long")));

        ShardCheckpoint saved = save();
        assertThat(saved.workers()).extracting(WorkerSnapshot::name).containsExactly("Bob");
        assertThat(saved.acknowledgments())
                .extracting(Acknowledgment::rejection)
                .containsExactly("Ada (too long)", "");

        Shard backup = backup();
        backup.retryRejected();
        assertThat(checkpoint(backup).workers())
                .extracting(WorkerSnapshot::name)
                .containsExactly("Ada");
    }

    @Test
    void rowOfARejectedWorkerStaysInTheOutboxUntilANewOwnerSavesTheWorker() {
        save();
        OutboxReceipt ada = new OutboxReceipt("Ada", 1, 1);
        OutboxReceipt bob = new OutboxReceipt("Bob", 2, 1);
        enlist(owner, "Ada", "Bob");
        for (OutboxReceipt row : List.of(ada, bob)) {
            owner.outbox().apply(row, owner.saveLog().storedVersion(), () -> true, false, false, 1);
        }
        owner.saveLog().reject(List.of(new RejectedWorker("Ada", "too long")));

        assertThat(save().receipts()).containsExactly(bob);

        Shard backup = backup();
        backup.retryRejected();
        assertThat(checkpoint(backup).receipts()).containsExactly(ada);
    }

    @Test
    void tooManyUnsavedEndsBecomeAFullCheckpoint() {
        save();
        enlist(owner, "Ada");
        enlist(
                owner,
                IntStream.range(0, 66_000).mapToObj(number -> "job " + number).toArray(String[]::new));
        owner.terminate(UUID.randomUUID(), Selections.containing("job"), 2);

        ShardCheckpoint saved = save();
        assertThat(saved.isFull()).isTrue();
        assertThat(saved.workers())
                .hasSizeLessThan(1_000)
                .filteredOn(WorkerSnapshot::isAlive)
                .extracting(WorkerSnapshot::name)
                .containsExactly("Ada");
    }
}
