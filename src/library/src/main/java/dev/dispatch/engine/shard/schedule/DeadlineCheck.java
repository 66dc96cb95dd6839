package dev.dispatch.engine.shard.schedule;

import static dev.dispatch.engine.shard.schedule.WallClock.TOLERANCE_MILLIS;

import dev.dispatch.engine.shard.history.History;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WaitReason;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Corrects a stored deadline that was set by a clock that was ahead, or by former rules of a time zone.
 *
 * <p>A clock that has gone back may be right again, or wrong only now. So each correction for a clock can be undone:
 * the deadline is <em>pulled in</em>, and keeps its former time as {@link Deadline#plannedAt}. If the clock then jumps
 * forward again, the worker gets that time back, and a nightly job does not run twice.
 */
public final class DeadlineCheck {

    private DeadlineCheck() {}

    /** Corrects the deadline of a worker that waits for its next turn. */
    public static Deadline ofWaiting(WorkerSnapshot worker, Deadline deadline, Timing timing, long now) {
        WorkerEntry entry = worker.entry();
        if (deadline.at() == Deadline.NEVER) {
            return deadline;
        }
        if (deadline.isPlanned() && timing.isScheduleOf(deadline)) {
            long planned = timing.nearest(deadline.at(), entry.lastDueAt());
            return new Deadline(timing.pulledIn(planned, entry.lastDueAt(), now), deadline.schedule(), planned);
        }
        History last = entry.history();
        long setAt = last == null ? worker.enlistedAt() : last.at() + last.tookMillis();
        long delay = deadline.at() - setAt;
        if (deadline.isPlanned()) {
            // A time such as at(now().plus(…)) is a delay too, and is earlier by the corrected clock
            boolean isEarlier =
                    timing instanceof At && timing.hasTypeOf(deadline) && timing.first(now, 0) < deadline.at();
            delay = isEarlier ? timing.first(now, 0) - now : -1;
        }
        return mustRestart(delay, setAt, now)
                ? new Deadline(now + delay, deadline.schedule(), deadline.at())
                : deadline;
    }

    /** Corrects the time at which a failing worker is retried. Returns null if that time stays. */
    public static @Nullable Deadline ofRetry(WorkerSnapshot failing, long now) {
        WorkerEntry entry = failing.entry();
        long failedAt = Objects.requireNonNull(entry.failure()).at();
        long delay = failing.nextTurnAt() - failedAt;
        return mustRestart(delay, failedAt, now)
                ? new Deadline(now + delay, entry.schedule(), failing.nextTurnAt())
                : null;
    }

    /**
     * Whether a delay that began at {@code setAt} starts again now. That is only so if the clock has gone back by more
     * than the delay. The new deadline then lies before the last attempt, by which {@link #restored} recognizes it.
     */
    private static boolean mustRestart(long delay, long setAt, long now) {
        return delay >= 0 && delay < setAt - now - TOLERANCE_MILLIS;
    }

    /**
     * Undoes the correction of a due attempt if the clock has caught up with the worker's last attempt again. Returns
     * null if there is nothing to undo.
     */
    public static @Nullable Deadline restored(WorkerSnapshot worker, long dueAt, long now) {
        WorkerEntry entry = worker.entry();
        WorkerEntry.Failure failure = entry.isFailing() ? entry.failure() : null;
        long lastTurnAt = entry.lastDueAt() == WorkerEntry.NO_TURN ? worker.enlistedAt() : entry.lastDueAt();
        long reached = failure == null ? lastTurnAt : failure.at();
        long former = entry.plannedAt();
        boolean isPulledIn = dueAt < reached - TOLERANCE_MILLIS
                && reached <= former
                && former != Deadline.NEVER
                && entry.waitReason() != WaitReason.HANDLER; // it keeps the deadline of the last attempt
        if (!isPulledIn || now < reached) {
            return null;
        }
        // A turn may have chosen the former time, so no schedule may replace it
        return failure == null
                ? Deadline.chosen(former, entry.schedule())
                : new Deadline(former, entry.schedule(), failure.dueAt());
    }

    /** Moves a due deadline to the time of its schedule for which it stands. Returns null if it is such a time. */
    public static @Nullable Deadline aligned(WorkerSnapshot worker, Deadline due, Timing timing) {
        WorkerEntry entry = worker.entry();
        if (entry.isFailing() || !due.isPlanned() || !timing.isScheduleOf(due)) {
            return null;
        }
        long nearest = timing.nearest(due.at(), entry.lastDueAt());
        return nearest == due.at() ? null : timing.planned(nearest);
    }
}
