package dev.dispatch.center.superhero;

import static dev.dispatch.center.superhero.Superhero.Activity.FIGHTING;
import static dev.dispatch.center.superhero.Superhero.Activity.RESTING;
import static dev.dispatch.center.superhero.roster.TestRosters.RULES;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TurnRulesTests {
    private final RandomGenerator random = new SplittableRandom(42);

    @Test
    void restRegainsUpToMaxRecoveryAndFullHealth() {
        TurnRules lazy = new TurnRules(Duration.ofSeconds(4), 1, 0.5, 40, 40);

        assertThat(healthAfterMany(lazy, 30).min()).hasValue(31);
        assertThat(healthAfterMany(lazy, 30).max()).hasValue(70);
        assertThat(healthAfterMany(lazy, 90).max()).hasValue(100);
        assertThat(lazy.turn(hero(30), random))
                .extracting(Superhero::rests, Superhero::activity)
                .containsExactly(1, RESTING);
    }

    @Test
    void lostFightCostsUpToMaxWoundAndCanEndBelowZero() {
        TurnRules weak = new TurnRules(Duration.ofSeconds(4), 0, 0, 40, 40);

        assertThat(healthAfterMany(weak, 100).max()).hasValue(99);
        assertThat(healthAfterMany(weak, 100).min()).hasValue(60);
        assertThat(healthAfterMany(weak, 1).min()).hasValue(-39);
        assertThat(weak.isOver(hero(0))).isTrue();
        assertThat(weak.isOver(hero(1))).isFalse();
    }

    @Test
    void wonFightCostsNoHealth() {
        TurnRules strong = new TurnRules(Duration.ofSeconds(4), 0, 1, 40, 40);

        assertThat(strong.turn(hero(37), random)).isEqualTo(new Superhero(37, FIGHTING, 1, 0, 0));
    }

    @Test
    void zeroMaximaChangeNoHealth() {
        assertThat(new TurnRules(Duration.ofSeconds(4), 0, 0, 0, 0).turn(hero(1), random))
                .isEqualTo(new Superhero(1, FIGHTING, 0, 1, 0));
        assertThat(new TurnRules(Duration.ofSeconds(4), 1, 0, 0, 0).turn(hero(50), random))
                .isEqualTo(new Superhero(50, RESTING, 0, 0, 1));
    }

    @Test
    void firstTurnIsDueAfterOneIntervalRoundedDownAndOthersFollowExactly() {
        assertThat(RULES.dueAt(0, 0)).isEqualTo(4_000);
        assertThat(RULES.dueAt(499, 0)).isEqualTo(4_000);
        assertThat(RULES.dueAt(500, 0)).isEqualTo(4_500);
        assertThat(RULES.dueAt(499, 3)).isEqualTo(16_000);
    }

    @ParameterizedTest
    @CsvSource({"50, 8", "2500, 8", "4000, 8", "4001, 9", "4499, 9", "10000, 20"})
    void heroesShareDeadlines(int interval, int deadlines) {
        TurnRules rules = new TurnRules(Duration.ofMillis(interval), 0.25, 0.5, 40, 40);
        Set<Long> phases = new HashSet<>();

        for (long enlistedAt = 0; enlistedAt < 60_000; enlistedAt++) {
            long dueAt = rules.dueAt(enlistedAt, 0);
            phases.add(dueAt % interval);
            assertThat(enlistedAt + interval - dueAt).isBetween(0L, Math.min(501L, interval / 8 + 1L));
        }

        assertThat(phases).hasSize(deadlines);
    }

    private IntStream healthAfterMany(TurnRules rules, int health) {
        return IntStream.range(0, 10_000)
                .map(i -> rules.turn(hero(health), random).health());
    }

    private static Superhero hero(int health) {
        return new Superhero(health, RESTING, 0, 0, 0);
    }
}
