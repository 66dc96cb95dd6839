package dev.dispatch.engine.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.model.SaveLog.Comparison;
import dev.dispatch.engine.model.roster.OutboxReceipt;
import dev.dispatch.engine.model.value.Acknowledgment;
import dev.dispatch.engine.model.value.Deadline;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.NewWorkers;
import dev.dispatch.engine.model.value.RejectedWorker;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How a copy of a roster relates to the mark in the store. */
class SaveLogTests {

    private final WorkerRoster owner = WorkerRoster.stored(new Mark(7, 7), 1);

    private static void enlist(WorkerRoster roster, String... names) {
        roster.commands()
                .enlist(
                        UUID.randomUUID(),
                        NewWorkers.of(Stream.of(names)
                                .map(name -> new NewWorker(name, new byte[] {1}, Deadline.planned(1, 1)))
                                .toList()),
                        1);
    }

    private static RosterCheckpoint checkpoint(WorkerRoster roster) {
        return Objects.requireNonNull(roster.checkpoint());
    }

    private static Comparison show(WorkerRoster roster, Mark found) {
        return roster.compare(roster.saveLog().storedMark(), found, 1);
    }

    private RosterCheckpoint save() {
        RosterCheckpoint saved = checkpoint(owner);
        assertThat(show(owner, saved.to())).isEqualTo(Comparison.PASSED);
        return saved;
    }

    private WorkerRoster backup() {
        return WorkerRoster.of(owner.snapshot());
    }

    @Test
    void rosterIsLoadedOnlyWhenTheStoreHasItsFreshMark() {
        show(owner, new Mark(7, 7));
        assertThat(owner.isLoaded()).isFalse();
        assertThat(show(owner, Mark.NONE)).isEqualTo(Comparison.DIVERGED);

        Mark fresh = save().to();

        assertThat(owner.isLoaded()).isTrue();
        assertThat(checkpoint(WorkerRoster.stored(new Mark(7, 7), 2)).to()).isNotEqualTo(fresh);
    }

    @Test
    void backupSavesOnlyWhatFollowsTheLateCommitOfItsFormerOwner() {
        save();
        WorkerRoster backup = backup();
        enlist(owner, "Ada");
        enlist(backup, "Ada");
        Mark late = checkpoint(owner).to();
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
        WorkerRoster backup = backup();
        enlist(owner, "Ada");
        enlist(backup, "Bob");
        Mark stored = save().to();

        assertThat(checkpoint(backup).to().number()).isEqualTo(stored.number());
        assertThat(show(backup, stored)).isEqualTo(Comparison.DIVERGED);
    }

    @Test
    void storeThatWentBackGetsAllLivingWorkersOnce() {
        Mark early = save().to();
        enlist(owner, "Ada");
        save();

        assertThat(show(owner, early)).isEqualTo(Comparison.WENT_BACK);

        RosterCheckpoint repair = save();
        assertThat(repair).returns(early, RosterCheckpoint::from).returns(true, RosterCheckpoint::isFull);
        assertThat(repair.workers()).hasSize(1);
        assertThat(owner.checkpoint()).isNull();
    }

    @Test
    void markThatWasReadBeforeASaveTellsNothing() {
        Mark early = save().to();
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

        RosterCheckpoint saved = save();
        assertThat(saved.workers()).extracting(WorkerSnapshot::name).containsExactly("Bob");
        assertThat(saved.acknowledgments())
                .extracting(Acknowledgment::rejection)
                .containsExactly("Ada (too long)", "");

        WorkerRoster backup = backup();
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
            owner.outbox().apply(row, owner.saveLog().storedMark(), () -> true, false, false, 1);
        }
        owner.saveLog().reject(List.of(new RejectedWorker("Ada", "too long")));

        assertThat(save().receipts()).containsExactly(bob);

        WorkerRoster backup = backup();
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

        RosterCheckpoint saved = save();
        assertThat(saved.isFull()).isTrue();
        assertThat(saved.workers())
                .hasSizeLessThan(1_000)
                .filteredOn(WorkerSnapshot::isAlive)
                .extracting(WorkerSnapshot::name)
                .containsExactly("Ada");
    }
}
