package dev.dispatch.engine.registry.protocol;

import static dev.dispatch.engine.cluster.member.RecordCodec.recordType;

import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.history.FailureGroup;
import dev.dispatch.engine.history.History;
import dev.dispatch.engine.history.RosterOverview;
import dev.dispatch.engine.mailbox.Envelope;
import dev.dispatch.engine.mailbox.KeyCheck;
import dev.dispatch.engine.mailbox.MailCount;
import dev.dispatch.engine.mailbox.Message;
import dev.dispatch.engine.mailbox.RemovedMessage;
import dev.dispatch.engine.mailbox.Reply;
import dev.dispatch.engine.mailbox.UnstoredMessages;
import dev.dispatch.engine.mailbox.UsedKey;
import dev.dispatch.engine.roster.OutboxReceipt;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.RosterSnapshot;
import dev.dispatch.engine.roster.Tombstone;
import dev.dispatch.engine.roster.WorkerLookupResult;
import dev.dispatch.engine.roster.WorkerOrder;
import dev.dispatch.engine.roster.WorkerQuery;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.Acknowledgment;
import dev.dispatch.engine.roster.application.CheckpointMail;
import dev.dispatch.engine.roster.application.Exchange;
import dev.dispatch.engine.roster.application.FollowUp;
import dev.dispatch.engine.roster.application.ManualRuns;
import dev.dispatch.engine.roster.application.Mark;
import dev.dispatch.engine.roster.application.MessageHandler;
import dev.dispatch.engine.roster.application.NewDeadline;
import dev.dispatch.engine.roster.application.NewWorker;
import dev.dispatch.engine.roster.application.NewWorkers;
import dev.dispatch.engine.roster.application.OutboxRow;
import dev.dispatch.engine.roster.application.RejectedWorker;
import dev.dispatch.engine.roster.application.RosterBytes;
import dev.dispatch.engine.roster.application.RosterCheckpoint;
import dev.dispatch.engine.roster.application.SaveLog;
import dev.dispatch.engine.roster.application.TurnEffects;
import dev.dispatch.engine.roster.application.TurnHolds;
import dev.dispatch.engine.roster.application.TurnResults;
import dev.dispatch.engine.roster.application.UnsavedMail;
import dev.dispatch.engine.roster.application.WorkerEntry;
import dev.dispatch.engine.roster.application.WorkerRoster;
import dev.dispatch.engine.roster.application.WorkerRosterSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** The Compact types of what is sent to rosters, and of the answers. */
public final class ProtocolTypes {
    private static final CompactType<RosterSnapshot> SNAPSHOT = recordType("dispatch.roster", RosterSnapshot.class);

    /** The types for rosters of applications. */
    public static List<CompactType<?>> ofWorkers() {
        var exchange = recordType("dispatch.exchange-turns", WorkerCommand.ExchangeTurns.class);
        var update = recordType("dispatch.update-worker", WorkerCommand.UpdateWorker.class);
        var call = recordType("dispatch.call", Call.Request.class);
        return with(
                roster(new WorkerRoster(), WorkerRosterSnapshot.class, WorkerRoster::extras, WorkerRoster::of),
                exchange,
                new CompactType<>(
                        "dispatch.exchange-operation",
                        new WorkerCommand.ExchangeOperation(exchange.specimen(), null),
                        in -> new WorkerCommand.ExchangeOperation(
                                Objects.requireNonNull(in.readCompact("command")), null),
                        (out, operation) -> out.writeCompact("command", operation.command())),
                new CompactType<>(
                        call.typeName(),
                        new Call(call.specimen()),
                        in -> new Call(call.read(in)),
                        (out, each) -> call.write(out, each.request())),
                Acknowledgments.TYPE,
                recordType("dispatch.message", Message.class),
                recordType("dispatch.message-caller", Message.Caller.class),
                recordType("dispatch.envelope", Envelope.class),
                recordType("dispatch.removed-message", RemovedMessage.class),
                recordType("dispatch.unstored-messages", UnstoredMessages.class),
                recordType("dispatch.used-key", UsedKey.class),
                recordType("dispatch.reply", Reply.class),
                recordType("dispatch.mail-count", MailCount.class),
                recordType("dispatch.follow-up", FollowUp.class),
                recordType("dispatch.outbox-row", OutboxRow.class),
                recordType("dispatch.roster-id", RosterId.class),
                recordType("dispatch.new-worker", NewWorker.class),
                recordType("dispatch.turn-effects", TurnEffects.class),
                recordType("dispatch.checkpoint-mail", CheckpointMail.class),
                recordType("dispatch.unsaved-mail", UnsavedMail.Change.class),
                recordType("dispatch.omitted-mail", UnsavedMail.Omission.class),
                recordType("dispatch.mail", MessageHandler.Snapshot.class),
                recordType("dispatch.send", MessageCommand.Send.class),
                recordType("dispatch.accept-send", MessageCommand.Accept.class),
                recordType("dispatch.refuse-send", MessageCommand.Refuse.class),
                recordType("dispatch.key-check", KeyCheck.class),
                recordType("dispatch.settle", MessageCommand.Settle.class),
                recordType("dispatch.claim-reply", MessageCommand.ClaimReply.class),
                recordType("dispatch.find-reply", MessageCommand.FindReply.class),
                recordType("dispatch.call-progress", MessageCommand.CallProgress.class),
                recordType("dispatch.forward-committed", MessageCommand.Forward.class),
                recordType("dispatch.follow-up-batch", FollowUpCommand.Batch.class),
                recordType("dispatch.follow-up-batches", FollowUpCommand.Batches.class),
                recordType("dispatch.find-follow-ups", FollowUpCommand.Find.class),
                recordType("dispatch.verify-follow-ups", FollowUpCommand.Verify.class),
                recordType("dispatch.apply-follow-ups", FollowUpCommand.Apply.class),
                recordType("dispatch.confirm-follow-ups", FollowUpCommand.Confirm.class),
                recordType("dispatch.forget-follow-ups", FollowUpCommand.Forget.class),
                recordType("dispatch.timed", WorkerCommand.Timed.class),
                recordType("dispatch.awaited", WorkerCommand.Awaited.class),
                recordType("dispatch.if-compared", WorkerCommand.IfCompared.class),
                recordType("dispatch.refuse-update", WorkerCommand.RefuseUpdate.class),
                recordType("dispatch.call-reply", Call.Reply.class),
                recordType("dispatch.find-stored-mark", WorkerCommand.FindStoredMark.class),
                recordType("dispatch.mark", Mark.class),
                recordType("dispatch.checkpoint", RosterCheckpoint.class),
                recordType("dispatch.acknowledgment", Acknowledgment.class),
                recordType("dispatch.rejection", RejectedWorker.class),
                recordType("dispatch.save-log", SaveLog.Snapshot.class),
                recordType("dispatch.unsaved-change", SaveLog.Change.class),
                recordType("dispatch.save-summary", SaveLog.Summary.class),
                recordType("dispatch.summarize", SaveCommand.Summarize.class),
                recordType("dispatch.take-checkpoint", SaveCommand.TakeCheckpoint.class),
                recordType("dispatch.record-checkpoint", SaveCommand.RecordCheckpoint.class),
                recordType("dispatch.compare", SaveCommand.Compare.class),
                recordType("dispatch.queue-deferred-changes", SaveCommand.QueueDeferredChanges.class),
                recordType("dispatch.require-full-save", SaveCommand.RequireFullSave.class),
                recordType("dispatch.retry-rejected", SaveCommand.RetryRejected.class),
                recordType("dispatch.unload", SaveCommand.Unload.class),
                recordType("dispatch.receipt", OutboxReceipt.class),
                recordType("dispatch.entry", WorkerEntry.class),
                recordType("dispatch.holds", TurnHolds.class),
                recordType("dispatch.manual-runs", ManualRuns.class),
                recordType("dispatch.failure", WorkerEntry.Failure.class),
                recordType("dispatch.attempt", WorkerEntry.Attempt.class),
                new CompactType<>(
                        "dispatch.history",
                        History.of(0, 0, History.Outcome.COMPLETED, "", null, null),
                        in -> Objects.requireNonNull(History.read(in.readString("lines"))),
                        (out, history) -> out.writeString("lines", History.write(history))),
                recordType("dispatch.filter", WorkerQuery.Filter.class),
                recordType("dispatch.find-overview", WorkerCommand.FindOverview.class),
                recordType("dispatch.roster-overview", RosterOverview.class),
                recordType("dispatch.failure-group", FailureGroup.class),
                recordType("dispatch.find-recently-ended", WorkerCommand.FindRecentlyEnded.class),
                recordType("dispatch.new-workers", NewWorkers.class),
                recordType("dispatch.new-deadline", NewDeadline.class),
                recordType("dispatch.deadline", WorkerEntry.Deadline.class),
                recordType("dispatch.turn-results", TurnResults.class),
                recordType("dispatch.turn-exchange", Exchange.class),
                recordType("dispatch.enlist-workers", WorkerCommand.EnlistWorkers.class),
                update,
                new CompactType<>(
                        "dispatch.memory-call",
                        new MemoryCall(update.specimen()),
                        in -> new MemoryCall(Objects.requireNonNull(in.readCompact("command"))),
                        (out, each) -> out.writeCompact("command", each.command())),
                recordType("dispatch.reschedule-workers", WorkerCommand.RescheduleWorkers.class),
                recordType("dispatch.count-workers", WorkerCommand.CountWorkers.class),
                recordType("dispatch.measure-heap", SaveCommand.MeasureHeap.class),
                recordType("dispatch.roster-bytes", RosterBytes.class),
                new CompactType<>(
                        "dispatch.find-heap-shortage",
                        new FindHeapShortage(),
                        in -> new FindHeapShortage(),
                        (out, query) -> {}),
                recordType("dispatch.list-names", RosterQuery.ListNames.class),
                recordType("dispatch.names", RosterQuery.Names.class),
                recordType("dispatch.find-workers", RosterQuery.FindWorkers.class),
                recordType("dispatch.worker-count", WorkerRoster.Count.class),
                recordType("dispatch.turn-request", Exchange.Request.class),
                recordType("dispatch.control-workers", WorkerCommand.ControlWorkers.class));
    }

    /**
     * The type for a subclass of {@link Roster}. It has the fields of {@link RosterSnapshot}, and those of the
     * subclass's {@code extras}.
     */
    public static <R extends Roster, X extends Record> CompactType<R> roster(
            R specimen, Class<X> extras, Function<R, X> extrasOf, BiFunction<RosterSnapshot, X, R> restore) {
        CompactType<X> rest = recordType(SNAPSHOT.typeName(), extras);
        return new CompactType<>(
                SNAPSHOT.typeName(), specimen, in -> restore.apply(SNAPSHOT.read(in), rest.read(in)), (out, roster) -> {
                    SNAPSHOT.write(out, roster.snapshot());
                    rest.write(out, extrasOf.apply(roster));
                });
    }

    /** The types that all rosters need, with those of one class of rosters. */
    public static List<CompactType<?>> with(CompactType<?>... own) {
        Stream<CompactType<?>> shared = Stream.of(
                recordType("dispatch.tombstone-columns", RosterSnapshot.TombstoneColumns.class),
                recordType("dispatch.placement", Placement.class),
                recordType("dispatch.worker", WorkerSnapshot.class),
                recordType("dispatch.order", WorkerOrder.class),
                recordType("dispatch.tombstone", Tombstone.class),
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
                recordType("dispatch.find-worker", RosterQuery.FindWorker.class),
                recordType("dispatch.worker-lookup", WorkerLookupResult.class),
                recordType("dispatch.worker-query", WorkerQuery.class),
                recordType("dispatch.select-workers", RosterQuery.SelectWorkers.class),
                recordType("dispatch.sample-workers", RosterQuery.SampleWorkers.class),
                recordType("dispatch.roster-slice", Roster.Slice.class),
                recordType("dispatch.sweep", RosterQuery.Sweep.class),
                recordType("dispatch.sweep-report", RosterQuery.SweepReport.class));
        return Stream.concat(shared, Stream.of(own)).toList();
    }

    private ProtocolTypes() {}
}
