package dev.dispatch.engine.registry.protocol;

import static dev.dispatch.engine.cluster.member.RecordCodec.recordType;

import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.roster.Kind;
import dev.dispatch.engine.roster.MembershipView;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.RosterSnapshot;
import dev.dispatch.engine.roster.StateType;
import dev.dispatch.engine.roster.Tombstone;
import dev.dispatch.engine.roster.TurnReport;
import dev.dispatch.engine.roster.TurnReport.Lateness;
import dev.dispatch.engine.roster.WorkerEntries;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerLookup;
import dev.dispatch.engine.roster.WorkerOrder;
import dev.dispatch.engine.roster.WorkerQuery;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The Compact types of everything that is sent to rosters and planned terminations, and of the answers. */
public final class ProtocolTypes {
    private static final CompactType<RosterSnapshot> SNAPSHOT = recordType("dispatch.roster", RosterSnapshot.class);
    private static final CompactType<WorkerCommand.ExchangeTasks> EXCHANGE =
            recordType("dispatch.exchange-tasks", WorkerCommand.ExchangeTasks.class);
    private static final CompactType<RosterCommand.TakeTurns> TAKE_TURNS =
            recordType("dispatch.take-turns", RosterCommand.TakeTurns.class);

    /** The types for rosters with this kind of workers. */
    public static List<CompactType<?>> of(Kind<?> kind) {
        return Stream.concat(
                        types(kind.states()).stream(),
                        Stream.of(
                                recordType("dispatch.state", kind.states().type()),
                                recordType("dispatch.kind", ((Record) kind).getClass())))
                .toList();
    }

    /** The types if the turns of all workers run once. */
    public static List<CompactType<?>> ofTasks() {
        return types(WorkerEntry.TYPE);
    }

    private static List<CompactType<?>> types(StateType<?> states) {
        return List.of(
                new CompactType<>(
                        SNAPSHOT.typeName(),
                        new Roster(states),
                        in -> Roster.of(states, SNAPSHOT.read(in)),
                        (out, roster) -> SNAPSHOT.write(out, roster.snapshot())),
                recordType("dispatch.tombstone-columns", RosterSnapshot.TombstoneColumns.class),
                recordType("dispatch.placement", Placement.class),
                recordType("dispatch.worker", WorkerSnapshot.class),
                recordType("dispatch.order", WorkerOrder.class),
                recordType("dispatch.tombstone", Tombstone.class),
                recordType("dispatch.membership-view", MembershipView.class),
                TAKE_TURNS,
                new CompactType<>(
                        "dispatch.beat",
                        new RosterCommand.Beat(TAKE_TURNS.specimen()),
                        in -> new RosterCommand.Beat(Objects.requireNonNull(in.readCompact("command"))),
                        (out, beat) -> out.writeCompact("command", beat.command())),
                recordType("dispatch.turn-report", TurnReport.class),
                recordType("dispatch.lateness", Lateness.class),
                recordType("dispatch.task", WorkerEntry.class),
                recordType("dispatch.task-columns", RosterSnapshot.TaskColumns.class),
                recordType("dispatch.failure", WorkerEntry.Failure.class),
                recordType("dispatch.attempt", WorkerEntry.Attempt.class),
                recordType("dispatch.task-results", WorkerEntries.Results.class),
                recordType("dispatch.task-exchange", WorkerEntries.Exchange.class),
                EXCHANGE,
                new CompactType<>(
                        "dispatch.hand-out",
                        new WorkerCommand.HandOut(EXCHANGE.specimen()),
                        in -> new WorkerCommand.HandOut(Objects.requireNonNull(in.readCompact("command"))),
                        (out, exchange) -> out.writeCompact("command", exchange.command())),
                recordType("dispatch.enlist-tasks", WorkerCommand.EnlistTasks.class),
                recordType("dispatch.update-task", WorkerCommand.UpdateTask.class),
                recordType("dispatch.reschedule-tasks", WorkerCommand.RescheduleTasks.class),
                recordType("dispatch.count-tasks", WorkerCommand.CountTasks.class),
                recordType("dispatch.task-count", WorkerEntries.Count.class),
                recordType("dispatch.task-request", WorkerEntries.Request.class),
                recordType("dispatch.steer-tasks", WorkerCommand.SteerTasks.class),
                recordType("dispatch.enlist", RosterCommand.Enlist.class),
                recordType("dispatch.enlist-one", RosterCommand.EnlistOne.class),
                recordType("dispatch.renew-batch", RosterCommand.RenewBatch.class),
                recordType("dispatch.terminate", RosterCommand.Terminate.class),
                recordType("dispatch.load-roster", RosterCommand.LoadRoster.class),
                recordType("dispatch.mark-saved", RosterCommand.MarkSaved.class),
                recordType("dispatch.change-columns", RosterSnapshot.ChangeColumns.class),
                recordType("dispatch.find-unsaved", RosterQuery.FindUnsaved.class),
                recordType("dispatch.unsaved-changes", UnsavedChanges.class),
                recordType("dispatch.find-position", RosterQuery.FindPosition.class),
                recordType("dispatch.is-saved", RosterQuery.IsSaved.class),
                recordType("dispatch.merge-roster", RosterCommand.MergeRoster.class),
                recordType("dispatch.worker-selection", WorkerSelection.class),
                recordType("dispatch.count-selection", RosterQuery.CountSelection.class),
                recordType("dispatch.selection-count", WorkerSelection.Count.class),
                recordType("dispatch.planned-termination", PlannedTermination.class),
                recordType("dispatch.decide-termination", PlannedTermination.DecideTermination.class),
                recordType("dispatch.merge-termination", PlannedTermination.MergeTermination.class),
                recordType("dispatch.find-worker", RosterQuery.FindWorker.class),
                recordType("dispatch.worker-lookup", WorkerLookup.class),
                recordType("dispatch.worker-query", WorkerQuery.class),
                recordType("dispatch.select-workers", RosterQuery.SelectWorkers.class),
                recordType("dispatch.sample-workers", RosterQuery.SampleWorkers.class),
                recordType("dispatch.roster-slice", Roster.Slice.class),
                recordType("dispatch.sweep", RosterQuery.Sweep.class),
                recordType("dispatch.sweep-report", RosterQuery.SweepReport.class));
    }

    private ProtocolTypes() {}
}
