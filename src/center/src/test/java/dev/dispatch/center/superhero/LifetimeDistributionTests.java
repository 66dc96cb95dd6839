package dev.dispatch.center.superhero;

import static dev.dispatch.center.superhero.TestHeroes.RULES;
import static dev.dispatch.center.superhero.TestHeroes.life;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares the lives of many heroes with the distribution that the rules imply. Deterministic, as all turns are. */
class LifetimeDistributionTests {
    private static final int HEROES = 40_000;

    private static final List<Integer> lives = new ArrayList<>();
    private static long won;
    private static long lost;

    @BeforeAll
    static void runUntilAllHaveFallen() {
        for (int i = 0; i < HEROES; i++) {
            Superhero fallen =
                    life("Hero " + i, RULES).reduce((before, after) -> after).orElseThrow();
            lives.add(fallen.turns());
            won += fallen.fightsWon();
            lost += fallen.fightsLost();
        }
        Collections.sort(lives);
    }

    @Test
    void lifetimesHaveTheExpectedDistribution() {
        double mean = lives.stream().mapToInt(Integer::intValue).average().orElseThrow();
        assertThat(mean).isCloseTo(26.3, within(0.4));
        assertThat(percentile(50)).isBetween(20, 22);
        assertThat(percentile(5)).isBetween(6, 8);
        assertThat(percentile(95)).isBetween(61, 65);
        assertThat(percentile(0)).isEqualTo(3);
    }

    @Test
    void heroesWinAsManyFightsAsTheyLose() {
        assertThat((double) won / HEROES).isCloseTo(9.88, within(0.15));
        assertThat((double) lost / HEROES).isCloseTo(9.87, within(0.15));
    }

    private static int percentile(int percent) {
        return lives.get(Math.min(HEROES - 1, HEROES * percent / 100));
    }
}
