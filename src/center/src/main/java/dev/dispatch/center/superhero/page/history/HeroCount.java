package dev.dispatch.center.superhero.page.history;

import java.util.Map;
import java.util.UUID;

/**
 * The superheroes of all rosters. Each roster counts once, also while it moves.
 *
 * @param byCenter by the id of the center that owns the roster
 */
public record HeroCount(Map<UUID, Long> byCenter) {
    public long total() {
        return byCenter.values().stream().mapToLong(Long::longValue).sum();
    }
}
