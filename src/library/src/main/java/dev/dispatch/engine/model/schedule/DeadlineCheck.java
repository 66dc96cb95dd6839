package dev.dispatch.engine.model.schedule;

import static dev.dispatch.engine.model.schedule.WallClock.TOLERANCE_MILLIS;

import dev.dispatch.engine.model.history.History;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerEntry.Deadline;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Objects;

/**
 * Corrects a stored deadline that was set by a clock that was ahead, or by former rules of a time zone.
 *
 * <p>A clock that has gone back may be right again, or wrong only now. So a deadline that is pulled in becomes an extra
 * turn, and keeps its former time as {@link Deadline#plannedAt}. If the clock then jumps forward again, the worker gets
 * that time back, and a nightly job does not run twice.
 */
public final class DeadlineCheck {

    private DeadlineCheck() {}

    /** Corrects the deadline of a worker that waits for its next turn. */
    public static Deadline ofWaiting(WorkerSnapshot worker, Deadline deadline, Timing timing, long now) {
        WorkerEntry entry = WorkerEntry.of(worker);
        if (deadline.at() == Roster.NEVER || !timing.isScheduleOf(deadline)) {
            return deadline;
        }
        if (deadline.isPlanned()) {
            long planned = timing.nearest(deadline.at(), entry.lastDueAt());
            return new Deadline(timing.pulledIn(planned, entry.lastDueAt(), now), deadline.schedule(), planned);
        }
        History last = entry.history();
        long at = last == null ? deadline.at() : afterDelay(deadline.at(), last.at() + last.tookMillis(), now);
        return at == deadline.at() ? deadline : new Deadline(at, deadline.schedule(), deadline.at());
    }

    /** Corrects the time at which a failing worker is retried. */
    public static long ofRetry(WorkerSnapshot failing, long now) {
        long failedAt =
                Objects.requireNonNull(WorkerEntry.of(failing).failure()).at();
        return afterDelay(failing.nextTurnAt(), failedAt, now);
    }

    /**
     * Starts a delay again if its start is still to come. A delay that is longer than the error of the clock stays,
     * because nothing could undo its correction.
     */
    private static long afterDelay(long end, long start, long now) {
        long delay = end - start;
        return delay >= 0 && delay < start - now - TOLERANCE_MILLIS ? now + delay : end;
    }

    /** Undoes the correction of a due deadline if the clock has caught up with the worker's last turn again. */
    public static Deadline restored(WorkerSnapshot worker, Deadline due, long now) {
        long lastDueAt = WorkerEntry.of(worker).lastDueAt();
        long reached = lastDueAt == WorkerEntry.NO_TURN ? worker.enlistedAt() : lastDueAt;
        boolean isPulledIn = due.at() < due.plannedAt() && due.plannedAt() != Roster.NEVER;
        return isPulledIn && due.at() < reached - TOLERANCE_MILLIS && reached <= now
                ? Deadline.planned(due.plannedAt(), due.schedule())
                : due;
    }

    /** Moves a due deadline to the time of its schedule for which it stands. */
    public static Deadline aligned(WorkerSnapshot worker, Deadline due, Timing timing) {
        return due.isPlanned() && timing.isScheduleOf(due)
                ? timing.planned(timing.nearest(due.at(), WorkerEntry.of(worker).lastDueAt()))
                : due;
    }
}
