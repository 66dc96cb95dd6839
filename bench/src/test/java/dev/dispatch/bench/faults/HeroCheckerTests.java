package dev.dispatch.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.Turn;
import dev.dispatch.center.superhero.TurnRandom;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeroCheckerTests {
    private static final TurnRules MORTAL = new TurnRules(Duration.ofSeconds(1), 0.25, 0.5, 40, 40);
    private static final TurnRules IMMORTAL = new TurnRules(Duration.ofSeconds(1), 0.25, 0.5, 0, 40);
    private final Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    private static final String NAME = "Batman";

    private final HeroReading batman = reading(new WorkerSnapshot(
            NAME, IMMORTAL.initial(), now.toEpochMilli(), 0, IMMORTAL.dueAt(now.toEpochMilli(), 0), 0, null));
    private final HeroChecker checker = new HeroChecker(IMMORTAL);

    @Test
    void acknowledgedHeroIsRight() {
        assertThat(checker.check(Map.of(NAME, HeroFate.of(batman)), Map.of(NAME, batman)))
                .isEmpty();
    }

    @Test
    void unknownNameMayBeThereOrNot() {
        assertThat(checker.check(Map.of(NAME, HeroFate.UNKNOWN), Map.of(NAME, batman)))
                .isEmpty();
        assertThat(checker.check(Map.of(NAME, HeroFate.UNKNOWN), Map.of())).isEmpty();
    }

    @Test
    void missingHeroIsLost() {
        assertThat(checker.check(Map.of(NAME, HeroFate.of(batman)), Map.of()))
                .singleElement()
                .asString()
                .contains("is lost");
    }

    @Test
    void missingHeroThatMustHaveFallenIsRight() {
        Instant longAgo = now.minus(Duration.ofMinutes(20));
        HeroFate enlisted = new HeroFate(HeroFate.Kind.PRESENT, longAgo);

        assertThat(falls(longAgo)).isTrue();
        assertThat(new HeroChecker(MORTAL).check(Map.of(NAME, enlisted), Map.of()))
                .isEmpty();
        assertThat(checker.check(Map.of(NAME, enlisted), Map.of())).hasSize(1);
    }

    @Test
    void terminatedHeroMustStayAway() {
        assertThat(checker.check(Map.of(NAME, HeroFate.ABSENT), Map.of(NAME, batman)))
                .singleElement()
                .asString()
                .contains("was terminated");
    }

    @Test
    void otherHeroOfTheNameAndOneThatNobodyEnlistedAreWrong() {
        HeroFate earlier = new HeroFate(HeroFate.Kind.PRESENT, now.minusSeconds(5));

        assertThat(checker.check(Map.of(NAME, earlier), Map.of(NAME, batman)))
                .singleElement()
                .asString()
                .contains("another one");
        assertThat(checker.check(Map.of(), Map.of(NAME, batman)))
                .singleElement()
                .asString()
                .contains("nobody");
    }

    @Test
    void turnThatWasNotPlayedIsWrong() {
        HeroReading skipped = later(IMMORTAL.initial(), 0);

        assertThat(checker.check(Map.of(NAME, HeroFate.of(batman)), Map.of(NAME, skipped)))
                .singleElement()
                .asString()
                .contains("not that of its turns");
    }

    @Test
    void turnsMayNotGoBack() {
        HeroReading later = afterOneTurn();
        Map<String, HeroFate> fates = Map.of(NAME, HeroFate.of(batman));

        assertThat(checker.check(fates, Map.of(NAME, later))).isEmpty();
        assertThat(checker.check(fates, Map.of(NAME, batman)))
                .singleElement()
                .asString()
                .contains("had taken 1 turns, now 0");
    }

    private HeroReading afterOneTurn() {
        TurnRandom random = new TurnRandom();
        random.reset(TurnRandom.seed(NAME, now.toEpochMilli()), 0);
        return later(IMMORTAL.turn(IMMORTAL.initial(), random), 1);
    }

    /** A second later, in this state. */
    private HeroReading later(Superhero state, int turns) {
        WorkerSnapshot hero = batman.hero();
        return reading(new WorkerSnapshot(NAME, state, hero.enlistedAt(), turns, hero.nextTurnAt() + 1_000, 0, null));
    }

    private static boolean falls(Instant enlistedAt) {
        List<Tombstone> falls = IntStream.rangeClosed(1, 1_200)
                .mapToObj(turn -> new Tombstone(Tombstone.Cause.FALLEN, 0, enlistedAt.toEpochMilli(), turn))
                .toList();
        return falls.stream().anyMatch(fall -> !Turn.last(NAME, fall, MORTAL, 1).isEmpty());
    }

    private HeroReading reading(WorkerSnapshot hero) {
        return new HeroReading(hero, now);
    }
}
