package dev.dispatch.center.replay;

import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A kind of workers: the definition of their state, and the rule of their turns. The owner of a roster and its backups take each turn
 * themselves, instead of sending states. So every method is a pure function, with the same result on every JDK.
 *
 * <p>Must be a public record: its components are the rules, which travel with commands and are kept by the store.
 */
public interface Kind<S extends Record> {
    int MIN_DEADLINES = 8;
    long MAX_STEP_MILLIS = 500;

    /** The definition of the state; a constant. */
    StateType<S> states();

    /** The state of a new worker. */
    S initial();

    /** A worker that enlists now. */
    default WorkerSnapshot newcomer(String name, long now) {
        return new WorkerSnapshot(name, initial(), now, 0, dueAt(now, 0), 0, null);
    }

    /** Takes one turn, and returns the next state. */
    S turn(S state, RandomGenerator random);

    /** Whether a worker ends in this state. */
    default boolean isOver(S state) {
        return false;
    }

    /** The names of what a turn can result in, for metrics. */
    default List<String> outcomes() {
        return List.of("taken");
    }

    /** The place in {@link #outcomes} of the turn that led from one state to the next. */
    default int outcome(S before, S after) {
        return 0;
    }

    /** The time between two turns of a worker, at least 1 ms. */
    Duration turnInterval();

    /** For example "1 superhero" or "1,000 superheroes". */
    String count(long workers);

    /**
     * Returns when a turn is due, in epoch milliseconds, without outages of the whole cluster. The first turn comes one interval after
     * the worker enlisted, rounded down.
     *
     * @param turn number of turns taken before it
     */
    default long dueAt(long enlistedAt, int turn) {
        long interval = turnInterval().toMillis();
        return roundDown(enlistedAt + interval) + turn * interval;
    }

    /**
     * Rounds milliseconds down to a multiple of a step, so that workers share deadlines and a roster needs fewer beats. The step divides
     * the interval evenly. It is at most half a second, and at most an eighth of the interval.
     */
    default long roundDown(long millis) {
        long interval = turnInterval().toMillis();
        long deadlines = Math.max(MIN_DEADLINES, (interval + MAX_STEP_MILLIS - 1) / MAX_STEP_MILLIS);
        long phase = Math.floorMod(millis, interval);
        return millis - phase + phase * deadlines / interval * interval / deadlines;
    }
}
