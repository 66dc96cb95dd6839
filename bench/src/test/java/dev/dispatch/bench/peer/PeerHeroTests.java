package dev.dispatch.bench.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class PeerHeroTests {
    private static final int TURNS = 100_000;

    private final RandomGenerator random = new SplittableRandom(7);
    private final PeerHero hero = new PeerHero();

    @Test
    void outcomesFollowTheProbabilities() {

        for (int turn = 0; turn < TURNS; turn++) {
            hero.takeTurn(random);
        }
        int won = hero.counts()[1];
        int rests = hero.counts()[3];
        assertThat(rests).isCloseTo(TURNS / 4, within(TURNS / 100));
        assertThat(won).isCloseTo(TURNS * 3 / 8, within(TURNS / 100));
        assertThat(won + hero.counts()[2] + rests).isEqualTo(TURNS);
    }
}
