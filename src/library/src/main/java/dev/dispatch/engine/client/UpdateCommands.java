package dev.dispatch.engine.client;

import dev.dispatch.engine.cluster.protocol.UpdateCommand;
import dev.dispatch.engine.shard.memory.ProcessedCommands;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.StateChange;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.Workers;
import java.time.InstantSource;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the commands that replace the state of a worker, and computes the next deadline for the new state. */
record UpdateCommands<S>(WorkerKind<S> kind, InstantSource clock) {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /**
     * The command for a change that builds on the present state. The turn keeps its id, because a failed attempt may
     * have had its side effect. Like each command here, it fails if the worker has changed since this snapshot.
     */
    UpdateCommand.UpdateWorker forUpdate(WorkerSnapshot worker, Deadline before, S state, byte[] json) {
        // The schedule matters only in a delay, and the comparison reads the state again
        boolean endsDelay = worker.entry().waitReason().isDelayed() && kind.hasChangedSchedule(worker, state);
        StateChange change = endsDelay ? StateChange.SAME_TURN : StateChange.SAME_SCHEDULE;
        return command(UUID.randomUUID(), worker, json, change, next(worker, before, state));
    }

    /** The command for a {@code put}, which begins another turn unless its state is equal. */
    UpdateCommand.UpdateWorker forPut(UUID id, WorkerSnapshot worker, S state, byte[] json) {
        WorkerEntry entry = worker.entry();
        boolean isEqual =
                (entry.isFailing() || entry.crashes() > 0) && kind.codec().isEqual(state, entry.state());
        return command(
                id,
                worker,
                json,
                isEqual ? StateChange.SAME_TURN : StateChange.OTHER_TURN,
                next(worker, deadline(worker), state));
    }

    private Deadline next(WorkerSnapshot worker, Deadline before, S state) {
        return kind.timing(state).afterUpdate(before, worker.entry().lastDueAt(), clock.millis());
    }

    /**
     * The command for a {@code put} from the outbox. Another version of the application may have written a state that
     * this version cannot read or schedule. The worker then gets the deadline in the row.
     */
    UpdateCommand.UpdateWorker forOutboxRow(WorkerSnapshot worker, NewWorker row) {
        byte[] json = row.state();
        try {
            return forPut(
                    ProcessedCommands.NO_ID, worker, kind.codec().read(json).state(), json);
        } catch (RuntimeException e) {
            log.debug("{} ({}) gets the deadline of a new worker", worker.name(), kind.name(), e);
            return command(ProcessedCommands.NO_ID, worker, json, StateChange.OTHER_TURN, row.next());
        }
    }

    /**
     * The deadline of the present turn, not of its retry. So an update that keeps this deadline makes a failing worker
     * due at once. An earlier version stored no schedule with a deadline, so that schedule is computed from the state.
     */
    Deadline deadline(WorkerSnapshot worker, Supplier<S> state) {
        WorkerEntry entry = worker.entry();
        Deadline deadline = entry.deadline(worker.nextTurnAt());
        return deadline.schedule() != Deadline.UNKNOWN
                ? deadline
                : kind.timing(state.get()).afterDeploy(deadline, entry.lastDueAt(), clock.millis(), 0);
    }

    /** The deadline of a worker whose state may be unreadable. */
    Deadline deadline(WorkerSnapshot worker) {
        try {
            return deadline(worker, () -> kind.read(worker).state());
        } catch (UnreadableStateException e) {
            log.debug("Replacing a state whose schedule is unknown", e);
            return worker.entry().deadline(worker.nextTurnAt());
        }
    }

    private static UpdateCommand.UpdateWorker command(
            UUID id, WorkerSnapshot worker, byte[] json, StateChange change, Deadline next) {
        return new UpdateCommand.UpdateWorker(
                id, worker.name(), worker.enlistedAt(), worker.entry().revision(), json, change, next);
    }
}
