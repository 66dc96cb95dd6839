package dev.dispatch.center.superhero;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Heroes and rules for unit tests. */
final class TestHeroes {
    /** The default rules. */
    static final TurnRules RULES = new TurnRules(Duration.ofSeconds(4), 0.25, 0.5, 40, 40);

    static final Instant START = Instant.parse("2030-01-02T03:04:05Z");

    private TestHeroes() {}

    /** A hero that has enlisted in Gotham at {@link #START}. */
    static Superhero newcomer(String name) {
        long now = START.toEpochMilli();
        return Superhero.newcomer(Career.begin(TurnRandom.seed(name, now), "Gotham", now));
    }

    /** The states of a hero from its enlisting to its fall, which comes last. Endless if the hero is immortal. */
    static Stream<Superhero> life(String name, TurnRules rules) {
        return Stream.iterate(
                        Optional.of(newcomer(name)),
                        Optional::isPresent,
                        last -> last.filter(hero -> !hero.hasFallen()).map(rules::turn))
                .map(Optional::orElseThrow);
    }
}
