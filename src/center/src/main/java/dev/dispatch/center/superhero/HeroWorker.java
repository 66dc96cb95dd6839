package dev.dispatch.center.superhero;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import org.springframework.stereotype.Component;

/**
 * Every four seconds, a hero rests or fights, until it has no health left. In the article, this is the hero's
 * GenServer. The library is its supervisor: it runs each hero at one center, and moves the hero if that center goes.
 */
@Component
@Kind("heroes")
record HeroWorker(TurnRules rules, Moves moves, Patrol patrol) implements Worker<Superhero> {

    @Override
    public Superhero turn(Superhero hero, Turn turn) {
        Superhero next = rules.turn(moves.arriveHere(hero, turn));
        if (next.hasFallen()) {
            turn.finish();
        }
        patrol.count(turn, hero, next);
        return next;
    }

    /** The first turn comes one interval after the hero has enlisted. */
    @Override
    public Schedule schedule(Superhero hero) {
        return hero.turns() == 0 ? Schedule.at(rules.firstTurnOf(hero)) : Schedule.every(rules.turnInterval());
    }
}
