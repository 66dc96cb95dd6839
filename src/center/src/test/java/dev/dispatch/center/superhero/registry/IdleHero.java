package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Instant;

/** A hero whose turn does not come within a test. */
final class IdleHero implements Worker<Superhero> {
    @Override
    public Superhero turn(Superhero hero, Turn turn) {
        return hero;
    }

    @Override
    public Schedule schedule(Superhero hero) {
        return Schedule.at(Instant.parse("2040-01-01T00:00:00Z"));
    }
}
