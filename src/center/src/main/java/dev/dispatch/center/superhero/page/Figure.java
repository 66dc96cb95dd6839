package dev.dispatch.center.superhero.page;

import dev.dispatch.center.superhero.Superhero;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * A number of superheroes that the page shows as it is, such as their wins. The list follows from the definition of
 * their state.
 */
public record Figure(String field, String title, ToLongFunction<Superhero> number) {
    private static final Map<String, String> TITLES = Map.of("fightsWon", "Wins", "fightsLost", "Losses");
    private static final Set<String> WITH_MARKUP = Set.of("health", "activity", "winRate");

    static final List<Figure> ALL = Superhero.SORT_KEYS.numbers().entrySet().stream()
            .filter(number -> !WITH_MARKUP.contains(number.getKey()))
            .map(number -> new Figure(number.getKey(), title(number.getKey()), number.getValue()))
            .toList();

    /** The columns of the table, which has no room for all: the rests are the turns without a fight. */
    static final List<Figure> IN_TABLE =
            ALL.stream().filter(figure -> !figure.field.equals("rests")).toList();

    public long of(Superhero hero) {
        return number.applyAsLong(hero);
    }

    private static String title(String field) {
        String words = field.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
        return TITLES.getOrDefault(field, words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1));
    }
}
