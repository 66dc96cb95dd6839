package dev.dispatch.center.superhero;

import java.util.Map;

/** The living superheroes by city. Each hero counts once, also while it moves. */
public record HeroCount(Map<String, Long> byCity) {

    public long at(String city) {
        return byCity.getOrDefault(city, 0L);
    }

    public long total() {
        return byCity.values().stream().mapToLong(Long::longValue).sum();
    }
}
