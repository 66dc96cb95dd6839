package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.schedule.Timing;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.roster.WorkerSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a message that has waited in the outbox goes before an overdue turn. A payment that was committed in
 * time must not lose against the turn that expires its order.
 *
 * <p>Otherwise a mailbox dates its messages by their arrival. If it always used the time of sending, a backlog in the
 * outbox would starve a periodic turn, and a message would pass the first turn of its worker.
 */
public final class MissedDeadline {
    private MissedDeadline() {}

    /**
     * Whether the turn of a worker waits for a message. Once the worker has handled any message after its deadline, no
     * further one qualifies. So the turn waits for one mailbox at most.
     *
     * @param worker null if there is none
     */
    public static boolean waitsFor(@Nullable WorkerSnapshot worker, long sentAt, long now) {
        if (worker == null || sentAt > worker.nextTurnAt() || worker.nextTurnAt() > now) {
            return false;
        }
        WorkerEntry entry = WorkerEntry.of(worker);
        // A deadline is rounded up, so a worker that begins at once can be due a millisecond after its version
        return entry.version() < worker.nextTurnAt() - 1
                && (entry.attempt() == null || entry.isReceiving())
                && !entry.isFailing()
                && !Timing.mayBePeriodic(entry.schedule());
    }
}
