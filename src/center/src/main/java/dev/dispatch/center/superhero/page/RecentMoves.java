package dev.dispatch.center.superhero.page;

import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Finds the city from which a hero has just moved. The heroes of a roster move together, so one lookup serves all of
 * them. Thread-safe.
 */
@Component
class RecentMoves {

    private record Move(long at, Placement from) {}

    private final HeroRegistry registry;
    private final Rosters rosters;
    private final Centers centers;
    private final Map<Integer, Move> lastOfRoster = new ConcurrentHashMap<>();

    RecentMoves(HeroRegistry registry, Rosters rosters, Centers centers) {
        this.centers = centers;
        this.registry = registry;
        this.rosters = rosters;
    }

    /** Returns null unless the hero has recently come from another city. */
    @Nullable
    String origin(LocatedWorker located, Instant now) {
        WorkerSnapshot hero = located.worker();
        if (hero.epoch() == 0
                || hero.homedAt() <= now.minus(TakeoverBanner.SHOWN).toEpochMilli()) {
            return null;
        }
        int roster = rosters.key(hero.name());
        Move move = lastOfRoster.get(roster);
        if (move == null || move.at() != hero.homedAt()) {
            List<Placement> placements = registry.lookUp(hero.name()).placements();
            if (placements.size() < 2) {
                return null; // the hero has just ended
            }
            move = new Move(hero.homedAt(), placements.get(placements.size() - 2));
            lastOfRoster.put(roster, move);
        }
        Placement from = move.from();
        // When that center is back, the page is about the heroes that return to it
        boolean isBack = centers.all().stream()
                .anyMatch(center ->
                        center.city().equals(from.city()) && !center.id().equals(from.centerId()));
        return isBack || from.city().equals(located.instance()) ? null : from.city();
    }
}
