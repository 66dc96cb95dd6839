package dev.dispatch.center.superhero;

import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The rules of a hero's life. In each turn, a hero either rests and regains health, or fights. A lost fight costs
 * health, and a hero without health falls. In the article, these rules are the hero's GenServer.
 *
 * <p>Every method must be a pure function, with the same result on every JDK. The reason is replication: the center
 * that owns a hero does not send the new state to the backup. The backup computes the same turn itself. The components
 * of this record travel with commands, and the store keeps them.
 *
 * @param turnInterval the time between two turns of a hero, at least 1 ms
 * @param restProbability the chance that a hero rests instead of fighting, 0 to 1
 * @param winProbability the chance to win a fight, 0 to 1
 * @param maxWound a lost fight costs 1 to this much health; 0 makes heroes immortal
 * @param maxRecovery a rest restores 1 to this much health, up to full health; 0 for none
 */
public record TurnRules(
        Duration turnInterval, double restProbability, double winProbability, int maxWound, int maxRecovery) {

    private static final int MIN_DEADLINES = 8;
    private static final long MAX_STEP_MILLIS = 500;

    /** Returns the state of a hero after its next turn. */
    public Superhero turn(Superhero hero, RandomGenerator random) {
        if (random.nextDouble() < restProbability) {
            return hero.rested(points(maxRecovery, random));
        }
        return random.nextDouble() < winProbability ? hero.won() : hero.lost(points(maxWound, random));
    }

    private static int points(int max, RandomGenerator random) {
        return max == 0 ? 0 : 1 + random.nextInt(max);
    }

    /** Whether the hero has fallen. */
    public boolean isOver(Superhero hero) {
        return hero.health() <= 0;
    }

    /** The state of a hero before its first turn. */
    public Superhero initial() {
        return new Superhero(Superhero.FULL_HEALTH, Superhero.Activity.RESTING, 0, 0, 0);
    }

    /** Returns a hero that enlists now, with the deadline of its first turn. */
    public WorkerSnapshot newcomer(String name, long now) {
        return new WorkerSnapshot(name, initial(), now, 0, dueAt(now, 0), 0, null);
    }

    /**
     * Returns when a turn is due, in epoch milliseconds, provided that the whole cluster has never been down. The first
     * turn comes one interval after the hero enlisted, rounded down.
     *
     * @param turn the number of turns that the hero has taken before this one
     */
    public long dueAt(long enlistedAt, int turn) {
        long interval = turnInterval.toMillis();
        return roundDown(enlistedAt + interval) + turn * interval;
    }

    /**
     * Rounds a time down to a multiple of a step. So heroes share their deadlines, and one pass over a roster takes
     * many turns. The step divides the interval evenly. It is at most half a second, and at most an eighth of the
     * interval.
     */
    public long roundDown(long millis) {
        long interval = turnInterval.toMillis();
        long deadlines = Math.max(MIN_DEADLINES, (interval + MAX_STEP_MILLIS - 1) / MAX_STEP_MILLIS);
        long phase = Math.floorMod(millis, interval);
        return millis - phase + phase * deadlines / interval * interval / deadlines;
    }
}
