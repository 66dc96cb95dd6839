package dev.dispatch.engine.schedule;

import dev.dispatch.engine.roster.Roster;

/** No turns. */
public final class Never extends Timing {
    public Never() {
        super(2, 0);
    }

    @Override
    public String describe() {
        return "Only on request";
    }

    @Override
    long first(long now, double place) {
        return Roster.NEVER;
    }

    @Override
    long next(long dueAt, long now) {
        return Roster.NEVER;
    }

    @Override
    long updated(long dueAt, long last, long now) {
        return Roster.NEVER;
    }

    @Override
    long deployed(long dueAt, long last, long now, double place) {
        return Roster.NEVER;
    }
}
