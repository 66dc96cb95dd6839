package dev.dispatch.center.superhero.page;

import dev.dispatch.center.superhero.Superhero;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** A number of a superhero that the page shows as it is, such as its wins. */
public record Figure(String field, String title, ToLongFunction<Superhero> number) {

    /** The table has no room for the rests, which are the turns without a fight. */
    static final List<Figure> IN_TABLE = List.of(
            new Figure("fightsWon", "Wins", Superhero::fightsWon),
            new Figure("fightsLost", "Losses", Superhero::fightsLost));

    static final List<Figure> ALL = Stream.concat(
                    IN_TABLE.stream(), Stream.of(new Figure("rests", "Rests", Superhero::rests)))
            .toList();

    public long of(Superhero hero) {
        return number.applyAsLong(hero);
    }
}
