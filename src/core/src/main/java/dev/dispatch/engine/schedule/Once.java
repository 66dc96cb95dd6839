package dev.dispatch.engine.schedule;

import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;

/** One turn after each change. */
public final class Once extends Timing {
    public Once() {
        super(1, 0);
    }

    @Override
    public String describe() {
        return "Once";
    }

    @Override
    long first(long now, double place) {
        return now;
    }

    @Override
    long next(long dueAt, long now) {
        return Roster.NEVER;
    }

    @Override
    long updated(long dueAt, long last, long now) {
        return now;
    }

    @Override
    long deployed(long dueAt, long last, long now, double place) {
        return last == WorkerEntry.NO_TURN ? now : Roster.NEVER;
    }

    /** Also if the schedule is the same. */
    @Override
    public Deadline afterUpdate(Deadline before, long last, long now) {
        return afterEnlistment(now, 0);
    }
}
