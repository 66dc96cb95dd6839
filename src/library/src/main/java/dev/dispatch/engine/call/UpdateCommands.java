package dev.dispatch.engine.call;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerEntry.Deadline;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.grid.roster.ProcessedCommands;
import dev.dispatch.grid.roster.WorkerSnapshot;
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

    /** The command that gives a worker a new state. It fails if the worker has changed since this snapshot. */
    WorkerCommand.UpdateWorker forState(WorkerSnapshot worker, Deadline before, S state, byte[] json) {
        return forState(UUID.randomUUID(), worker, before, state, json);
    }

    private WorkerCommand.UpdateWorker forState(UUID id, WorkerSnapshot worker, Deadline before, S state, byte[] json) {
        WorkerEntry entry = WorkerEntry.of(worker);
        boolean isEqual =
                (entry.isFailing() || entry.crashes() > 0) && kind.codec().isEqual(state, entry.state());
        return command(
                id, worker, json, isEqual, kind.timing(state).afterUpdate(before, entry.lastDueAt(), clock.millis()));
    }

    /**
     * The command for a {@code put} from the outbox. Another version of the application may have written a state that
     * this version cannot read or schedule. The worker then gets the deadline in the row.
     */
    WorkerCommand.UpdateWorker forOutboxRow(WorkerSnapshot worker, NewWorker row) {
        byte[] json = row.state();
        try {
            return forState(
                    ProcessedCommands.NO_ID,
                    worker,
                    deadline(worker),
                    kind.codec().read(json).state(),
                    json);
        } catch (RuntimeException e) {
            log.debug("{} ({}) gets the deadline of a new worker", worker.name(), kind.name(), e);
            return command(ProcessedCommands.NO_ID, worker, json, false, row.next());
        }
    }

    /**
     * The deadline of the present turn, not of its retry. So an update that keeps this deadline makes a failing worker
     * due at once. An earlier version stored no schedule with a deadline, so that schedule is computed from the state.
     */
    Deadline deadline(WorkerSnapshot worker, Supplier<S> state) {
        WorkerEntry entry = WorkerEntry.of(worker);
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
            return WorkerEntry.of(worker).deadline(worker.nextTurnAt());
        }
    }

    private WorkerCommand.UpdateWorker command(
            UUID id, WorkerSnapshot worker, byte[] json, boolean isEqual, Deadline next) {
        return new WorkerCommand.UpdateWorker(
                id,
                worker.name(),
                worker.enlistedAt(),
                WorkerEntry.of(worker).revision(),
                json,
                isEqual,
                next,
                clock.millis());
    }
}
