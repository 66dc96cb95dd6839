package dev.dispatch.engine.roster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.roster.WorkerEntries.Result;
import dev.dispatch.engine.roster.WorkerEntries.Results;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Merges of workers whose turns run once give the same roster at each replica. */
class WorkerMergeTests {
    private static final long NOW = 1_000;

    private static Roster withAda() {
        Roster roster = Roster.stored(WorkerEntry.TYPE, 1);
        roster.tasks()
                .enlist(
                        new UUID(0, 1),
                        Results.of(List.of(Result.ofNew("Ada", new byte[] {1}, Deadline.planned(NOW, 1)))),
                        NOW);
        return roster;
    }

    @Test
    void orderOfAMergeIsIrrelevantAtEqualVersions() {
        Roster held = withAda();
        held.tasks()
                .update(
                        new UUID(0, 2),
                        "Ada",
                        NOW,
                        0,
                        new byte[0],
                        false,
                        Deadline.planned(NOW, 1),
                        NOW); // is outdated

        assertThat(Roster.merge(held, withAda()).nextBeatAt())
                .isEqualTo(Roster.merge(withAda(), held).nextBeatAt());
    }

    private static Roster withoutAda() {
        Roster roster = withAda();
        TestRosters.terminate(roster, new UUID(0, 2), NOW, "Ada");
        return roster;
    }

    /** An owner may get the same object twice, and its backup gets two copies. */
    @Test
    void ownerAndBackupListTheSameChangesAfterARepeatedMerge() {
        Roster other = withoutAda();
        Roster owner = Roster.merge(Roster.merge(withAda(), other), other);
        Roster backup = Roster.merge(Roster.merge(withAda(), withoutAda()), withoutAda());

        assertThat(backup.position()).isEqualTo(owner.position());
    }
}
