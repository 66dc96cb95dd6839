package dev.dispatch.center.process;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.Superhero.Activity;
import dev.dispatch.center.superhero.Turn;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.roster.WorkerSnapshot;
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
     * Whether no turn was skipped or taken twice: each turn moves the deadline by one interval, and nothing else moves
     * it. The first deadline is rounded down by less than an eighth of an interval.
     */
    boolean hasTakenEachTurnOnce(Duration interval) {
        Duration rounding = Duration.between(nextTurnAt, enlistedAt.plus(interval.multipliedBy(turns + 1L)));
        return !rounding.isNegative() && rounding.compareTo(interval.dividedBy(8)) < 0;
    }

    /** Whether a replay of its turns gives its health and counts. */
    boolean isReplayOf(TurnRules rules) {
        Superhero state = new Superhero(health, activity, fightsWon, fightsLost, rests);
        WorkerSnapshot hero =
                new WorkerSnapshot(name, state, enlistedAt.toEpochMilli(), turns, nextTurnAt.toEpochMilli(), 0, null);
        return turns == 0 || !Turn.last(hero, rules, 1).isEmpty();
    }
}
