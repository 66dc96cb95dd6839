package com.example.heroes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.worker.Ended;
import dev.dispatch.worker.TestWorkers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeroWorkerTests {
    @Test
    void heroFightsUntilItsHealthIsGone() {
        TestWorkers<Hero> heroes = new TestWorkers<>(new HeroWorker(40), Hero.class, Instant.EPOCH);
        List<Integer> health = new ArrayList<>();
        heroes.enlist("Ada", Hero.NEW);
        heroes.watch("Ada", found -> found.ifPresent(hero -> health.add(hero.state().health())));

        heroes.pass(Duration.ofDays(1)); // a hero lives for about two minutes

        Ended<Hero> fallen = heroes.findEnded("Ada").orElseThrow();
        assertThat(fallen.state().health()).isZero();
        assertThat(fallen.state().lost()).isGreaterThanOrEqualTo(3);
        assertThat(health).hasSizeGreaterThanOrEqualTo(3).allMatch(points -> points > 0 && points <= 100);
    }
}
