package dev.dispatch.center.superhero;

import java.time.Duration;
import java.time.Instant;
import java.util.random.RandomGenerator;

/**
 * The rules of a hero's life. In each turn, a hero either rests and regains health, or fights. A lost fight costs
 * health.
 *
 * @param turnInterval the time between two turns of a hero
 * @param restProbability the chance that a hero rests instead of fighting, 0 to 1
 * @param winProbability the chance to win a fight, 0 to 1
 * @param maxWound a lost fight costs 1 to this much health; 0 makes heroes immortal
 * @param maxRecovery a rest restores 1 to this much health, up to full health; 0 for none
 */
public record TurnRules(
        Duration turnInterval, double restProbability, double winProbability, int maxWound, int maxRecovery) {

    /** Returns the state of a hero after its next turn. The same state always gives the same result. */
    public Superhero turn(Superhero hero) {
        return turn(hero, new TurnRandom(hero.career().seed(), hero.turns()));
    }

    Superhero turn(Superhero hero, RandomGenerator dice) {
        if (dice.nextDouble() < restProbability) {
            return hero.rested(points(maxRecovery, dice));
        }
        return dice.nextDouble() < winProbability ? hero.won() : hero.lost(points(maxWound, dice));
    }

    private static int points(int max, RandomGenerator dice) {
        return max == 0 ? 0 : 1 + dice.nextInt(max);
    }

    public Instant firstTurnOf(Superhero hero) {
        return Instant.ofEpochMilli(hero.career().enlistedAt()).plus(turnInterval);
    }
}
