package dev.dispatch.center.process;

import dev.dispatch.center.superhero.Career;
import dev.dispatch.center.superhero.PastTurn;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.Superhero.Activity;
import dev.dispatch.center.superhero.TurnRandom;
import dev.dispatch.center.superhero.TurnRules;
import java.time.Duration;
import java.time.Instant;

/** A hero as the API returns it. */
record Hero(
        String name,
        int health,
        Activity activity,
        int fightsWon,
        int fightsLost,
        int rests,
        int turns,
        String center,
        Instant nextTurnAt,
        Instant enlistedAt) {

    /**
     * Whether no turn was taken twice: each turn moves the deadline by at least one interval. The second deadline is
     * rounded down by less than half a second. One late turn can replace several missed ones.
     */
    boolean hasTakenNoTurnTwice(Duration interval) {
        return nextTurnAt.plusMillis(500).isAfter(enlistedAt.plus(interval.multipliedBy(turns + 1L)));
    }

    /** Whether a replay of its turns gives its health and counts. A hero of a batch has another seed. */
    boolean isReplayOf(TurnRules rules) {
        long since = enlistedAt.toEpochMilli();
        Career career = Career.begin(TurnRandom.seed(name, since), center, since);
        Superhero hero = new Superhero(health, activity, fightsWon, fightsLost, rests, career);
        return turns == 0 || !PastTurn.last(hero, rules, 1).isEmpty();
    }
}
