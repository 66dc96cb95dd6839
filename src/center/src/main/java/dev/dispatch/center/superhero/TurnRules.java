package dev.dispatch.center.superhero;

import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The rules of a hero's turn. With {@code restProbability} the hero rests and regains 1 to {@code maxRecovery} health,
 * up to full health. Otherwise it fights: with {@code winProbability} it wins, else it loses 1 to {@code maxWound}
 * health.
 *
 * <p>The owner of a roster and its backups take each turn themselves, instead of sending states. So every method is a
 * pure function, with the same result on every JDK. The components travel with commands, and the store keeps them.
 *
 * @param turnInterval the time between two turns of a hero, at least 1 ms
 * @param restProbability 0 to 1
 * @param winProbability 0 to 1, of a fight
 * @param maxWound maximum health lost in a fight; 0 makes heroes immortal
 * @param maxRecovery maximum health regained by a rest; 0 for none
 */
public record TurnRules(
        Duration turnInterval, double restProbability, double winProbability, int maxWound, int maxRecovery) {

    private static final int MIN_DEADLINES = 8;
    private static final long MAX_STEP_MILLIS = 500;

    /** A hero that enlists now. */
    public WorkerSnapshot newcomer(String name, long now) {
        return new WorkerSnapshot(name, initial(), now, 0, dueAt(now, 0), 0, null);
    }

    public Superhero initial() {
        return new Superhero(Superhero.FULL_HEALTH, Superhero.Activity.RESTING, 0, 0, 0);
    }

    public Superhero turn(Superhero hero, RandomGenerator random) {
        if (random.nextDouble() < restProbability) {
            return hero.rested(points(maxRecovery, random));
        }
        return random.nextDouble() < winProbability ? hero.won() : hero.lost(points(maxWound, random));
    }

    private static int points(int max, RandomGenerator random) {
        return max == 0 ? 0 : 1 + random.nextInt(max);
    }

    public boolean isOver(Superhero hero) {
        return hero.health() <= 0;
    }

    /**
     * Returns when a turn is due, in epoch milliseconds, without outages of the whole cluster. The first turn comes one
     * interval after the hero enlisted, rounded down.
     *
     * @param turn number of turns taken before it
     */
    public long dueAt(long enlistedAt, int turn) {
        long interval = turnInterval.toMillis();
        return roundDown(enlistedAt + interval) + turn * interval;
    }

    /**
     * Rounds milliseconds down to a multiple of a step, so that heroes share deadlines and a roster needs fewer beats.
     * The step divides the interval evenly. It is at most half a second, and at most an eighth of the interval.
     */
    public long roundDown(long millis) {
        long interval = turnInterval.toMillis();
        long deadlines = Math.max(MIN_DEADLINES, (interval + MAX_STEP_MILLIS - 1) / MAX_STEP_MILLIS);
        long phase = Math.floorMod(millis, interval);
        return millis - phase + phase * deadlines / interval * interval / deadlines;
    }
}
