package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;

/** All heroes of the cluster by name, read page by page, so not of one single moment. */
record HeroSnapshot(Instant at, Map<String, Hero> heroes) {

    /** A lower bound of the longest overdue time of any turn. */
    Duration mostOverdue() {
        return heroes.values().stream()
                .map(hero -> Duration.between(hero.nextTurnAt(), at))
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /** Whether every hero has taken a turn since. */
    boolean hasGoneOnSince(HeroSnapshot before) {
        return heroes.values().stream()
                .allMatch(hero -> hero.turns() > before.hero(hero.name()).turns());
    }

    /** Asserts that all heroes are there with their state, and that no turn was taken back or taken twice. */
    void assertNothingLostSince(HeroSnapshot before, Duration interval) {
        assertThat(heroes).containsOnlyKeys(before.heroes.keySet());
        assertThat(heroes.values())
                .filteredOn(hero -> hero.turns() < before.hero(hero.name()).turns())
                .isEmpty();
        assertThat(heroes.values())
                .filteredOn(hero -> !hero.hasTakenNoTurnTwice(interval))
                .isEmpty();
    }

    Hero hero(String name) {
        return Objects.requireNonNull(heroes.get(name));
    }
}
