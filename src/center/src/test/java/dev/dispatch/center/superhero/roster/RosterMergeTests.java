package dev.dispatch.center.superhero.roster;

import static dev.dispatch.center.superhero.roster.TestRosters.GOTHAM;
import static dev.dispatch.center.superhero.roster.TestRosters.METROPOLIS;
import static dev.dispatch.center.superhero.roster.TestRosters.beat;
import static dev.dispatch.center.superhero.roster.TestRosters.enlist;
import static dev.dispatch.center.superhero.roster.TestRosters.hero;
import static dev.dispatch.center.superhero.roster.TestRosters.terminate;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSelection;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RosterMergeTests {
    private final HeroRoster majority = new HeroRoster();
    private HeroRoster minority = new HeroRoster();

    @BeforeEach
    void split() {
        enlist(majority, 0, "Batman", "Robin");
        beat(majority, GOTHAM, 0);
        minority = HeroRoster.of(majority.snapshot(), majority.extras());
    }

    @Test
    void higherEpochDecidesHome() {
        beat(majority, GOTHAM, 8_000);
        beat(minority, METROPOLIS, 4_000);

        assertThat(merged().epoch()).isEqualTo(1);
        assertThat(merged().placements()).isEqualTo(minority.placements());
    }

    @Test
    void terminationOfEarlierHeroSparesItsNamesake() {
        terminate(majority, 5, "Batman");
        enlist(majority, 6, "Batman");
        terminate(minority, 8, "Batman");

        assertThat(hero(merged(), "Batman").enlistedAt()).isEqualTo(6);
    }

    @Test
    void terminationOfLaterHeroEndsTheEarlierOne() {
        terminate(majority, 5, "Batman");
        enlist(majority, 6, "Batman");
        terminate(majority, 7, "Batman");

        assertThat(merged().find("Batman")).isNull();
    }

    @Test
    void allOfManyTerminatedHeroesStayGone() {
        String[] names = IntStream.range(0, 19_000).mapToObj(i -> "Hero " + i).toArray(String[]::new);
        enlist(majority, 1, names);
        minority = HeroRoster.of(majority.snapshot(), majority.extras());
        majority.terminate(UUID.randomUUID(), WorkerSelection.matching(""), 2);

        assertThat(merged().size()).isZero();
    }

    @Test
    void allOfManyFallenHeroesStayGone() {
        String[] names = IntStream.range(0, 4_000).mapToObj(i -> "Hero " + i).toArray(String[]::new);
        enlist(majority, 1, names);
        minority = HeroRoster.of(majority.snapshot(), majority.extras());
        for (long now = 4_001; now <= 24 * 4_001; now += 4_001) {
            beat(majority, GOTHAM, now);
        }

        assertThat(majority.size()).isLessThan(3_000);
        assertThat(merged().size()).isEqualTo(majority.size());
    }

    @Test
    void answerOfCommandThatRanOnBothSidesIsTheSameInEitherOrder() {
        UUID command = UUID.randomUUID();
        terminate(minority, 1, "Batman");
        terminate(majority, command, 2, "Batman");
        terminate(minority, command, 2, "Batman");

        assertThat(terminate(Roster.merge(majority, minority), command, 3, "Batman"))
                .isTrue();
        assertThat(terminate(Roster.merge(minority, majority), command, 3, "Batman"))
                .isTrue();
    }

    private HeroRoster merged() {
        return Roster.merge(majority, minority);
    }
}
