package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.NewWorkers;
import dev.dispatch.engine.model.OutboxRow;
import dev.dispatch.engine.model.WorkerEntry;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.roster.OutboxReceipt;
import dev.dispatch.grid.roster.ProcessedCommands;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns rows of the outbox into commands, and warns once of rows that it cannot read. Not thread-safe. */
final class RowCommands {

    private static final int MAX_LOGGED = 1_000;

    private static final Logger log = LoggerFactory.getLogger(OutboxRelay.class);

    private final Set<String> unknownOperations = new HashSet<>();
    private final Set<OutboxReceipt> damaged = new HashSet<>();

    /** {@code replaced} is the living worker for a put; else null. */
    ApplyOutbox.Change change(
            OutboxRelay.Kind kind,
            PendingRow row,
            @Nullable OutboxReceipt previous,
            @Nullable WorkerSnapshot replaced,
            KeyCheck key,
            long now) {
        boolean isMessage = row.is(OutboxRow.Operation.SEND);
        if (!row.isTerminated() && !kind.reserve(growth(row, replaced))) {
            // The row waits without holding its worker, whose turns may make room
            RosterCommand<Integer> skip = row.is(OutboxRow.Operation.ENLIST)
                    ? new HasWorker(row.worker().name())
                    : null;
            return new ApplyOutbox.Change(row.receipt(), previous, skip, 1, true, row.isFollowed());
        }
        int success = replaced == null ? 1 : WorkerRoster.UpdateResult.MADE.ordinal();
        int expected = isMessage || row.is(OutboxRow.Operation.PUT) ? success : ApplyOutbox.ANY;
        return new ApplyOutbox.Change(
                row.receipt(), previous, command(kind, row, replaced, key, now), expected, isMessage, row.isFollowed());
    }

    private static long growth(PendingRow row, @Nullable WorkerSnapshot replaced) {
        byte[] state = row.worker().state();
        if (replaced != null) {
            return Math.max(0, state.length - WorkerEntry.of(replaced).state().length);
        }
        return (state.length == 0 ? 0 : WorkerRoster.heapBytes(row.worker().name(), state))
                + (row.message() == null ? 0 : row.message().heapBytes());
    }

    /** Null if this instance cannot apply the row. */
    private @Nullable RosterCommand<Integer> command(
            OutboxRelay.Kind kind, PendingRow row, @Nullable WorkerSnapshot replaced, KeyCheck key, long now) {
        Optional<OutboxRow.Operation> operation = OutboxRow.Operation.named(row.operation());
        if (operation.isEmpty()) {
            if (unknownOperations.add(row.operation())) {
                log.warn(
                        "dispatch_outbox has the operation {}, which this version does not know, first for {} ({}); "
                                + "such workers wait until a newer version runs, or until you delete these rows",
                        row.operation(),
                        row.worker().name(),
                        row.roster().kind());
            }
            return null;
        }
        UUID id = ProcessedCommands.NO_ID;
        WorkerSelection named = WorkerSelection.named(List.of(row.worker().name()));
        return switch (operation.get()) {
            case ENLIST, PUT ->
                replaced != null
                        ? kind.replacement(replaced, row.worker())
                        : new WorkerCommand.EnlistWorkers(id, NewWorkers.of(List.of(row.worker())), row.enlistAt());
            case SEND -> forward(kind, row, key, now);
            case RUN -> new WorkerCommand.ControlWorkers(id, named, WorkerRoster.Control.RUN, now);
            case TERMINATE -> new RosterCommand.Terminate(id, named, now);
        };
    }

    private @Nullable ForwardMessage forward(OutboxRelay.Kind kind, PendingRow row, KeyCheck key, long now) {
        Message message = row.message();
        if (message == null) {
            if (damaged.size() < MAX_LOGGED && damaged.add(row.receipt())) {
                log.warn(
                        "Row {} of dispatch_outbox has a damaged message for {} ({}); the later rows of this worker wait until you correct or delete it",
                        row.receipt().id(),
                        row.worker().name(),
                        row.roster().kind());
            }
            return null;
        }
        // Neither a full mailbox nor a full heap may delay a terminate, which would turn this message into a dead
        // letter
        int limit = row.isTerminated() && !kind.reserve(message.heapBytes()) ? 0 : kind.maxMessages();
        return new ForwardMessage(
                message, row.worker().state().length == 0 ? null : row.worker(), key, limit, row.isTerminated(), now);
    }
}
