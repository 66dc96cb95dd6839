package dev.dispatch.engine.roster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.roster.WorkerRoster.Steering;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Merges of workers whose turns run once give the same roster at each replica. */
class WorkerMergeTests {
    private static final long NOW = 1_000;

    private static WorkerRoster withAda() {
        WorkerRoster roster = WorkerRoster.stored(1);
        roster.enlist(
                new UUID(0, 1),
                Results.of(List.of(Result.ofNew("Ada", new byte[] {1}, Deadline.planned(NOW, 1)))),
                NOW);
        return roster;
    }

    @Test
    void orderOfAMergeIsIrrelevantAtEqualVersions() {
        WorkerRoster held = withAda();
        held.update(new UUID(0, 2), "Ada", NOW, 0, new byte[0], false, Deadline.planned(NOW, 1), NOW); // is outdated

        assertThat(Roster.merge(held, withAda()).nextDueAt())
                .isEqualTo(Roster.merge(withAda(), held).nextDueAt());
    }

    private static WorkerRoster withoutAda() {
        return terminated(withAda());
    }

    /** An owner may get the same object twice, and its backup gets two copies. */
    @Test
    void ownerAndBackupListTheSameChangesAfterARepeatedMerge() {
        WorkerRoster other = withoutAda();
        WorkerRoster owner = Roster.merge(Roster.merge(withAda(), other), other);
        WorkerRoster backup = Roster.merge(Roster.merge(withAda(), withoutAda()), withoutAda());

        assertThat(backup.position()).isEqualTo(owner.position());
    }

    /** As a side loads it in a term, from a store that has Ada. */
    private static WorkerRoster loadedIn(long term) {
        WorkerRoster roster = WorkerRoster.stored(term * 100);
        roster.enter(term);
        withAda().living().forEach(roster::restore);
        return roster;
    }

    private static WorkerRoster steered(WorkerRoster roster, Steering steering, long now) {
        roster.steer(new UUID(1, now), WorkerSelection.named(List.of("Ada")), steering, now);
        return roster;
    }

    private static WorkerRoster terminated(WorkerRoster roster) {
        roster.terminate(new UUID(0, 2), WorkerSelection.named(List.of("Ada")), NOW);
        return roster;
    }

    private static String ada(Roster roster) {
        WorkerSnapshot ada = roster.find("Ada");
        return ada == null ? "gone" : WorkerEntry.of(ada).paused() ? "paused" : "running";
    }

    private static List<String> adaInBothOrders(WorkerRoster a, WorkerRoster b) {
        return List.of(ada(Roster.merge(a, b)), ada(Roster.merge(b, a)));
    }

    @Test
    void copyThatWentOnInALaterTermIgnoresWhatTheOtherSideDid() {
        WorkerRoster acting = loadedIn(1);
        acting.enter(2);
        assertThat(adaInBothOrders(acting, terminated(loadedIn(1)))).containsOnly("running");
    }

    @Test
    void changeOfALaterTermWinsAgainstALaterClockAndAnEnd() {
        WorkerRoster acting = steered(loadedIn(2), Steering.PAUSE, NOW + 1);
        assertThat(adaInBothOrders(acting, steered(loadedIn(1), Steering.RESUME, NOW + 5_000)))
                .containsOnly("paused");
        assertThat(adaInBothOrders(acting, terminated(loadedIn(1)))).containsOnly("paused");
    }

    @Test
    void commandThatIsRepeatedInALaterTermWinsAgainstAnUnacknowledgedOne() {
        WorkerRoster acting = steered(loadedIn(1), Steering.PAUSE, NOW + 1);
        acting.enter(3);

        steered(acting, Steering.PAUSE, NOW + 1);

        assertThat(adaInBothOrders(acting, steered(loadedIn(2), Steering.RUN, NOW + 5_000)))
                .containsOnly("paused");
    }

    @Test
    void copyThatGoesOnRemembersTheCommandsOfEarlierTerms() {
        WorkerRoster acting = loadedIn(1);
        acting.enter(3);

        assertThat(Roster.merge(copy(acting), loadedIn(1)).remembers(1)).isTrue();
    }

    @Test
    void loadedOrMergedCopyCannotVouchForEarlierCommands() {
        WorkerRoster refreshed =
                (WorkerRoster) steered(loadedIn(1), Steering.PAUSE, NOW + 1).refreshed(loadedIn(3));

        assertThat(copy(loadedIn(3)).remembers(2)).isFalse();
        assertThat(copy(refreshed).remembers(1)).isFalse();
        assertThat(refreshed.remembers(3)).isTrue();
    }

    @Test
    void mergedCopiesOfOneTermVouchForItsCommandsUntilTheNextTerm() {
        WorkerRoster merged = Roster.merge(loadedIn(1), loadedIn(1));
        assertThat(merged.remembers(1)).isTrue();

        merged.enter(3);

        assertThat(merged.remembers(2))
                .as("a term that only a later instance had")
                .isFalse();
    }

    @Test
    void mergedCopiesOfTwoTermsVouchOnlyForTheHigherOne() {
        WorkerRoster later = loadedIn(1);
        later.enter(4);
        WorkerRoster earlier = loadedIn(1);
        earlier.enter(2);

        WorkerRoster merged = Roster.merge(later, earlier);

        assertThat(merged.remembers(3)).isFalse();
        assertThat(merged.remembers(4)).isTrue();
    }

    @Test
    void stateWithWhichATurnBeginsInALaterTermWinsAgainstAnUnacknowledgedChange() {
        WorkerRoster acting = loadedIn(1);
        UUID process = new UUID(0, 7);
        Placement here = new Placement(process, "", Instant.ofEpochMilli(NOW));
        Exchange.Request request = new Exchange.Request(Set.of(process), false, 1, false, false);

        acting.exchange(new Exchange(here, process, "web-1", request, 1, Results.of(List.of()), new long[0], 3));

        assertThat(adaInBothOrders(acting, steered(loadedIn(2), Steering.PAUSE, NOW + 5_000)))
                .containsOnly("running");
    }

    @Test
    void loadedCopyGetsTheChangesThatTheStoreLacked() {
        assertThat(adaInBothOrders(loadedIn(2), steered(loadedIn(1), Steering.PAUSE, NOW + 1)))
                .containsOnly("paused");
        assertThat(adaInBothOrders(loadedIn(2), terminated(loadedIn(1)))).containsOnly("gone");
    }

    private static WorkerRoster copy(WorkerRoster roster) {
        return WorkerRoster.of(roster.snapshot(), roster.extras());
    }

    private static void enlist(WorkerRoster roster, Stream<String> names, long now) {
        List<Result> workers = names.map(name -> Result.ofNew(name, new byte[] {1}, Deadline.planned(now, 1)))
                .toList();
        roster.enlist(UUID.randomUUID(), Results.of(workers), now);
    }

    private static Stream<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number);
    }

    @Test
    void latestEndsOfAFullRosterRemoveTheirWorkersAndNoOthers() {
        long now = Instant.parse("2027-03-01T00:00:00.001Z").toEpochMilli();
        WorkerRoster side = new WorkerRoster();
        enlist(side, names("old ", 40_000), now);
        side.terminate(UUID.randomUUID(), WorkerSelection.matching("old"), now);
        enlist(side, Stream.concat(names("ends ", 32_768), names("stays ", 1_000)), now);
        WorkerRoster other = copy(side);
        side.terminate(UUID.randomUUID(), WorkerSelection.matching("ends"), now + 120_001);

        assertThat(Roster.merge(other, copy(side)).names()).hasSize(1_000).allMatch(name -> name.startsWith("stays"));
        assertThat(side.rememberedBytes()).isLessThanOrEqualTo(65_536 * 18 + 4 * 27); // with four commands
    }

    @Test
    void namesakeThatEnlistsAfterAnEndSurvivesAMerge() {
        WorkerRoster again = copy(withoutAda());
        enlist(again, Stream.of("Ada"), NOW - 1); // by a clock that is behind

        assertThat(adaInBothOrders(again, withoutAda())).containsOnly("running");
    }

    @Test
    void tombstoneStaysForAnHourAndAtMostThreeMinutesMore() {
        WorkerRoster side = withoutAda();
        enlist(side, Stream.of("Bob"), NOW + 1_800_000);
        side.terminate(UUID.randomUUID(), WorkerSelection.matching("Bob"), NOW + 3_600_000);
        assertThat(adaInBothOrders(side, withAda())).containsOnly("gone");

        enlist(side, Stream.of("Eve"), NOW + 3_780_000);

        assertThat(side.lookUp("Ada")).isEqualTo(WorkerLookup.UNKNOWN);
        assertThat(side.lookUp("Bob").tombstone()).returns(NOW + 1_800_000, Tombstone::enlistedAt);
    }

    @Test
    void refreshedCopyKeepsOnlyUnsavedWorkersThatTheStoreLacks() {
        WorkerRoster empty = WorkerRoster.stored(200);
        empty.enter(2);
        assertThat(ada(loadedIn(1).refreshed(empty))).isEqualTo("gone");
        assertThat(ada(steered(loadedIn(1), Steering.PAUSE, NOW + 1).refreshed(empty)))
                .isEqualTo("paused");
    }

    @Test
    void laterStateOfAStaleCopyWaitsForTheRowsOfTheOutbox() {
        WorkerRoster stale = steered(loadedIn(1), Steering.RUN, NOW + 1);
        WorkerRoster empty = WorkerRoster.stored(200);
        empty.enter(2);
        empty.awaitOutbox(new Receipt("Ada", 1, 1));

        Roster refreshed = stale.refreshed(copy(empty));

        assertThat(stale.nextDueAt()).isLessThanOrEqualTo(NOW + 1);
        assertThat(ada(refreshed)).isEqualTo("running");
        assertThat(refreshed.nextDueAt()).isGreaterThan(NOW + 60_000);

        assertThat(stale.apply(new Receipt("Ada", 1, 1), 100, () -> true, false, NOW))
                .isTrue();
        assertThat(stale.refreshed(copy(empty)).nextDueAt())
                .as("with the row applied")
                .isLessThanOrEqualTo(NOW + 1);
    }

    @Test
    void adoptedCopyKeepsWorkersThatTheStoreHasRejected() {
        WorkerRoster acting = loadedIn(1);
        acting.adopt();
        assertThat(acting.isStale()).isTrue();
        assertThat(ada(acting.refreshed(WorkerRoster.stored(200)))).isEqualTo("running");
    }

    @Test
    void retiredCopyIsStaleUntilItMeetsALaterOne() {
        WorkerRoster retired = loadedIn(2);
        retired.retire(1);
        assertThat(retired.isStale()).isFalse();
        retired.retire(2);
        assertThat(Roster.merge(retired, loadedIn(1)).isStale()).isTrue();
        assertThat(Roster.merge(retired, loadedIn(3)).isStale()).isFalse();
        assertThat(retired.refreshed(loadedIn(3)).isStale()).isFalse();
    }
}
