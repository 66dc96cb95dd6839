package dev.dispatch.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.bench.MessagesRace.Contestant;
import dev.dispatch.bench.MessagesRace.Window;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MessagesRaceTests {
    private final MessagesRace race = new MessagesRace();
    private final List<String> measured = new ArrayList<>();

    @Test
    void eachRoundBeginsWithAnotherContestant() {
        race.add(List.of(contestant("a", 1, 1)));
        race.add(List.of(contestant("b", 1, 1)));
        race.add(List.of(contestant("c", 1, 1)));
        runRounds(2);
        assertThat(measured).containsExactly("a", "b", "c", "b", "c", "a");
    }

    @Test
    void rowShowsAlternativeWithBestMedian() {
        race.add(List.of(
                contestant("slow", 10),
                contestant("lucky", 900, 100, 100),
                contestant("steady", 200, 300, 250),
                contestant("slower", 5)));
        runRounds(3);
        assertThat(race.rows()).singleElement().satisfies(row -> {
            assertThat(row.labels()).containsEntry("system", "steady");
            assertThat(row.measurements().values())
                    .containsEntry(MessagesRace.RATE, 250.0)
                    .containsEntry("slowest", 200.0)
                    .containsEntry("fastest", 300.0);
        });
    }

    @Test
    void percentilesCoverAllRounds() {
        race.add(List.of(contestant("a", 100, 2_000, 100)));
        runRounds(3);
        assertThat(race.rows().get(0).measurements().values())
                .containsEntry("p99", 2.0)
                .containsEntry("waits", 3.0);
    }

    private void runRounds(int count) {
        for (int round = 0; round < count; round++) {
            race.runRound();
        }
    }

    /** Each value is both the rate of a round, and its only wait. */
    private Contestant contestant(String name, long... values) {
        PrimitiveIterator.OfLong rounds = LongStream.of(values).iterator();
        return new Contestant(Row.labels("system", name), new WarmUp(Duration.ZERO, true), () -> {
            measured.add(name);
            long value = rounds.nextLong();
            return new Window(new Measurements().with(MessagesRace.RATE, value), List.of(value));
        });
    }
}
