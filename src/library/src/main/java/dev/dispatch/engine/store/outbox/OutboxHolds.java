package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.schedule.Timing;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The workers that a load must hold until their rows of the outbox are applied. Not thread-safe. */
public final class OutboxHolds {
    /** Stands for a row other than a message. Such a row always holds its worker. */
    private static final long ALWAYS = Long.MIN_VALUE;

    /** For each name, when its earliest message was sent. */
    private final Map<RosterId, Map<String, Long>> sentAt = new HashMap<>();

    public void addChange(RosterId roster, String name) {
        addMessage(roster, name, ALWAYS);
    }

    /**
     * A message holds its worker only if it {@linkplain #goesBeforeOverdueTurn goes before an overdue turn}, since a
     * hold blocks calls too.
     */
    public void addMessage(RosterId roster, String name, long time) {
        sentAt.computeIfAbsent(roster, id -> new HashMap<>()).merge(name, time, Math::min);
    }

    /** Must follow the last worker of this roster. */
    public void applyTo(RosterId id, WorkerRoster roster, long now) {
        sentAt.getOrDefault(id, Map.of()).forEach((name, time) -> {
            if (time == ALWAYS || goesBeforeOverdueTurn(roster.findAsStored(name), time, now)) {
                roster.outbox().holdAfterLoad(name);
            }
        });
    }

    /**
     * Whether a message that has waited in the outbox goes before the overdue turn of its worker. A payment that was
     * committed in time must not lose against the turn that expires its order. Once the worker has handled any message
     * after its deadline, no further one qualifies. So the turn waits for one mailbox at most.
     *
     * <p>Otherwise a mailbox dates its messages by their arrival. If it always used the time of sending, a backlog in
     * the outbox would starve a periodic turn, and a message would pass the first turn of its worker.
     *
     * @param worker null if there is none
     */
    static boolean goesBeforeOverdueTurn(@Nullable WorkerSnapshot worker, long sentAt, long now) {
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
