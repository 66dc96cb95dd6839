package dev.dispatch.center.superhero;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** These tests fail if a new component is missing in the row or in the sort keys. */
class SuperheroTests {
    /** Different numbers. The second is the place of an activity. */
    private final int[] row = IntStream.range(0, Superhero.class.getRecordComponents().length)
            .map(place -> place == 1 ? 1 : 10 + place)
            .toArray();

    private final Superhero hero = Superhero.read(row, 0);

    @Test
    void rowKeepsEveryComponent() {
        int[] rows = new int[2 * Superhero.WIDTH];

        hero.write(rows, Superhero.WIDTH);

        assertThat(Arrays.copyOfRange(rows, Superhero.WIDTH, rows.length)).containsExactly(row);
        assertThat(Superhero.read(rows, Superhero.WIDTH)).isEqualTo(hero);
    }

    @Test
    void sortKeysBeginWithTheComponentsInTheOrderOfTheRow() {
        var numbers = Superhero.SORT_KEYS.numbers();

        assertThat(numbers.keySet())
                .startsWith(Stream.of(Superhero.class.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toArray(String[]::new));
        assertThat(numbers.values().stream()
                        .mapToInt(number -> (int) number.applyAsLong(hero))
                        .toArray())
                .startsWith(row);
    }
}
