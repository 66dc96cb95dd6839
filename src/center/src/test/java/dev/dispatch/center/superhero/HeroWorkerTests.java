package dev.dispatch.center.superhero;

import static dev.dispatch.center.superhero.TestHeroes.RULES;
import static dev.dispatch.center.superhero.TestHeroes.START;
import static dev.dispatch.center.superhero.TestHeroes.life;
import static dev.dispatch.center.superhero.TestHeroes.newcomer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.cluster.LocalCenter;
import dev.dispatch.worker.Ended;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeroWorkerTests {
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final Patrol patrol = new Patrol(meters, InstantSource.fixed(START));
    private final TestWorkers<Superhero> heroes = heroesInGotham();

    @Test
    void firstTurnComesAfterOneIntervalAndTheOthersFollowAtThatInterval() {
        heroes.enlist("Batman", newcomer("Batman"));

        for (int turn = 1; turn <= 2; turn++) {
            heroes.pass(Duration.ofMillis(3_999));
            assertThat(batman().state().turns()).isEqualTo(turn - 1);
            assertThat(batman().nextTurn()).isEqualTo(START.plusSeconds(4L * turn));

            heroes.pass(Duration.ofMillis(1));
            assertThat(batman().state().turns()).isEqualTo(turn);
        }
    }

    @Test
    void heroFallsInTheTurnThatTakesItsLastHealth() {
        Superhero fallen =
                life("Batman", RULES).reduce((before, after) -> after).orElseThrow();
        heroes.enlist("Batman", newcomer("Batman"));

        heroes.pass(Duration.ofDays(1));

        assertThat(heroes.find("Batman")).isEmpty();
        assertThat(heroes.findEnded("Batman"))
                .contains(new Ended<>("Batman", fallen, START.plusSeconds(4L * fallen.turns()), false, null));
        assertThat(patrol.takeFalls()).extracting(HeroEvent.Fallen.Fall::name).containsExactly("Batman");
        assertThat(patrol.takeFalls()).isEmpty();
        assertThat(meters.get("dispatch.heroes.fallen").counter().count()).isEqualTo(1);
        assertThat(Stream.of("won", "lost", "rested").map(this::turnsWith))
                .containsExactly(fallen.fightsWon(), fallen.fightsLost(), fallen.rests());
    }

    @Test
    void moveCountsWithTheFirstTurnAtTheNewCenter() {
        heroes.enlist("Batman", Superhero.newcomer(Career.begin(1, "Capitol", START.toEpochMilli())));
        assertThat(batman().state().career().moves()).isZero();

        heroes.pass(Duration.ofSeconds(8));

        assertThat(batman().state().career().moves()).isEqualTo(1);
        assertThat(batman().state().career().endsIn("Gotham")).isTrue();
    }

    private TestWorkers<Superhero> heroesInGotham() {
        Centers centers = mock();
        LocalCenter self = mock();
        when(centers.self()).thenReturn(self);
        when(self.city()).thenReturn("Gotham");
        Moves moves = new Moves(centers, RULES, InstantSource.fixed(START));
        return new TestWorkers<>(new HeroWorker(RULES, moves, patrol), Superhero.class, START);
    }

    private Status<Superhero> batman() {
        return heroes.find("Batman").orElseThrow();
    }

    private int turnsWith(String outcome) {
        return (int)
                meters.get("dispatch.turns").tag("outcome", outcome).counter().count();
    }
}
