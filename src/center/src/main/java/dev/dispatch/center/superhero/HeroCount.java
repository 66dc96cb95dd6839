package dev.dispatch.center.superhero;

import java.util.Map;

/**
 * The living superheroes by city. Each hero counts once, also while it moves.
 *
 * @param isLate whether this is an earlier count that may be far off, because the present one takes too long
 */
public record HeroCount(Map<String, Long> byCity, boolean isLate) {

    public HeroCount(Map<String, Long> byCity) {
        this(byCity, false);
    }

    /** False for an earlier count of zero: it says nothing about the heroes that were enlisted or loaded since. */
    public boolean isKnown() {
        return !isLate || total() > 0;
    }

    public long at(String city) {
        return byCity.getOrDefault(city, 0L);
    }

    public long total() {
        return byCity.values().stream().mapToLong(Long::longValue).sum();
    }
}
