package dev.dispatch.engine.model.schedule;

import dev.dispatch.engine.model.value.ScheduleType;
import dev.dispatch.grid.roster.Roster;

/** No scheduled turns. The worker takes a turn only on request. */
public final class Never extends Timing {
    public Never() {
        super(ScheduleType.NEVER, 0);
    }

    @Override
    public String describe() {
        return "Only on request";
    }

    @Override
    long first(long now, double spread) {
        return Roster.NEVER;
    }

    @Override
    long next(long dueAt, long now) {
        return Roster.NEVER;
    }

    @Override
    long nextAfterUpdate(long dueAt, long lastDueAt, long now) {
        return Roster.NEVER;
    }

    @Override
    long nextAfterDeploy(long dueAt, long lastDueAt, long now, double spread) {
        return Roster.NEVER;
    }
}
