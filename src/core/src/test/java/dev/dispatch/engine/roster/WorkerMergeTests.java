package dev.dispatch.engine.roster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.roster.WorkerRoster.Result;
import dev.dispatch.engine.roster.WorkerRoster.Results;
import java.util.List;
import java.util.UUID;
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
        WorkerRoster roster = withAda();
        roster.terminate(new UUID(0, 2), WorkerSelection.named(List.of("Ada")), NOW);
        return roster;
    }

    /** An owner may get the same object twice, and its backup gets two copies. */
    @Test
    void ownerAndBackupListTheSameChangesAfterARepeatedMerge() {
        WorkerRoster other = withoutAda();
        WorkerRoster owner = Roster.merge(Roster.merge(withAda(), other), other);
        WorkerRoster backup = Roster.merge(Roster.merge(withAda(), withoutAda()), withoutAda());

        assertThat(backup.position()).isEqualTo(owner.position());
    }
}
