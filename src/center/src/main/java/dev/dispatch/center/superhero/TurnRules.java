package dev.dispatch.center.superhero;

import dev.dispatch.center.replay.Kind;
import dev.dispatch.center.replay.StateType;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The rules of a hero's turn. With {@code restProbability} the hero rests and regains 1 to {@code maxRecovery} health, up to full
 * health. Otherwise it fights: with {@code winProbability} it wins, else it loses 1 to {@code maxWound} health.
 *
 * @param restProbability 0 to 1
 * @param winProbability 0 to 1, of a fight
 * @param maxWound maximum health lost in a fight; 0 makes heroes immortal
 * @param maxRecovery maximum health regained by a rest; 0 for none
 */
public record TurnRules(
        Duration turnInterval, double restProbability, double winProbability, int maxWound, int maxRecovery)
        implements Kind<Superhero> {
    @Override
    public StateType<Superhero> states() {
        return Superhero.TYPE;
    }

    @Override
    public Superhero initial() {
        return new Superhero(Superhero.FULL_HEALTH, Superhero.Activity.RESTING, 0, 0, 0);
    }

    @Override
    public Superhero turn(Superhero hero, RandomGenerator random) {
        if (random.nextDouble() < restProbability) {
            return hero.rested(points(maxRecovery, random));
        }
        return random.nextDouble() < winProbability ? hero.won() : hero.lost(points(maxWound, random));
    }

    private static int points(int max, RandomGenerator random) {
        return max == 0 ? 0 : 1 + random.nextInt(max);
    }

    @Override
    public boolean isOver(Superhero hero) {
        return hero.health() <= 0;
    }

    @Override
    public List<String> outcomes() {
        return Turn.Outcome.NAMES;
    }

    @Override
    public int outcome(Superhero before, Superhero after) {
        return Turn.Outcome.of(before, after).ordinal();
    }

    @Override
    public String count(long workers) {
        return CountFormat.superheroes(workers);
    }
}
