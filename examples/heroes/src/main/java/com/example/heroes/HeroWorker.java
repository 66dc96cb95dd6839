package com.example.heroes;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Every four seconds, a hero rests or fights. A hero without health falls. */
@Component
@Kind("heroes")
record HeroWorker(@Value("${heroes.max-points:40}") int maxPoints) implements Worker<Hero> {
    @Override
    public Hero turn(Hero hero, Turn turn) {
        ThreadLocalRandom dice = ThreadLocalRandom.current();
        int points = 1 + dice.nextInt(maxPoints);
        if (dice.nextInt(4) == 0) {
            return hero.rest(points);
        }
        Hero next = dice.nextBoolean() ? hero.win() : hero.lose(points);
        if (next.health() == 0) {
            turn.finish();
        }
        return next;
    }

    @Override
    public Schedule schedule(Hero hero) {
        return Schedule.every(Duration.ofSeconds(4));
    }
}
