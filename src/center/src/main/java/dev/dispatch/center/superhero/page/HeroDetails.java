package dev.dispatch.center.superhero.page;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.Turn;
import dev.dispatch.center.superhero.registry.PlannedTermination;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerLookupResult;
import dev.dispatch.grid.roster.WorkerName;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The details of one superhero.
 *
 * @param current null if the hero does not exist or is gone
 * @param tombstone how the hero ended; null if it is alive or unknown
 * @param placements its centers, oldest first
 * @param turns its recent turns, newest first; empty if they cannot be replayed under the rules of this center
 * @param ending the planned termination that includes it, if any
 */
record HeroDetails(
        String name,
        @Nullable LocatedWorker current,
        @Nullable Tombstone tombstone,
        List<Placement> placements,
        List<Turn> turns,
        @Nullable PlannedTermination ending) {
    private static final int TURNS = 32;

    /** Looks the hero up under its name and, if there is none, under its name with single spaces. */
    static HeroDetails of(String name, Sections from) {
        return WorkerName.spellings(name)
                .map(spelling -> lookUp(spelling, from))
                .reduce((given, plain) -> given.isKnown() ? given : plain)
                .orElseThrow();
    }

    private static HeroDetails lookUp(String name, Sections from) {
        WorkerLookupResult lookup = from.registry().lookUp(name);
        WorkerSnapshot hero = lookup.worker();
        if (hero != null) {
            LocatedWorker located = from.registry().locate(hero);
            List<Turn> turns = Turn.last(hero, from.rules(), TURNS);
            PlannedTermination ending =
                    PlannedTermination.of(hero, from.terminations().planned());
            return new HeroDetails(name, located, null, lookup.placements(), turns, ending);
        }
        Tombstone tombstone = lookup.tombstone() != null
                ? lookup.tombstone()
                : from.ended().find(name).orElse(null);
        List<Turn> turns = tombstone == null ? List.of() : Turn.last(name, tombstone, from.rules(), TURNS);
        return new HeroDetails(name, null, tombstone, lookup.placements(), turns, null);
    }

    /** Whether the hero exists, or its end is remembered. */
    public boolean isKnown() {
        return current != null || tombstone != null;
    }

    public @Nullable Instant endedAt() {
        return tombstone == null ? null : Instant.ofEpochMilli(tombstone.at());
    }

    public List<String> cities() {
        return placements.stream().map(Placement::city).distinct().toList();
    }

    public int turnsTaken() {
        if (current != null) {
            return current.worker().turns();
        }
        return tombstone == null ? 0 : tombstone.turns();
    }

    public @Nullable Superhero state() {
        return current == null ? null : Superhero.of(current.worker());
    }

    public List<Figure> figures() {
        return Figure.ALL;
    }

    public Instant nextTurnAt() {
        return Instant.ofEpochMilli(current == null ? 0 : current.worker().nextTurnAt());
    }

    /** The line of its health after each of its recent turns, as SVG path data. */
    public String healthLine() {
        int points = Math.max(2, turns.size()); // a single point would be too small to see
        return Chart.path(
                IntStream.range(0, points)
                        .map(place -> Math.max(0, turns.size() - 1 - place))
                        .mapToDouble(turn -> Math.max(0, turns.get(turn).health()))
                        .toArray(),
                Superhero.FULL_HEALTH);
    }

    /** The text alternative of the line. */
    public String healthSummary() {
        int lowest = turns.stream().mapToInt(Turn::health).min().orElse(0);
        String last = turns.size() == 1 ? "turn" : turns.size() + " turns";
        return "Health over the last %s: latest %d, lowest %d"
                .formatted(last, turns.get(0).health(), lowest);
    }

    /** When the hero arrived: a placement belongs to a roster, and may have begun before the hero enlisted. */
    public Instant since(Placement placement) {
        return Collections.max(List.of(placement.since(), enlistedAt()));
    }

    public Instant enlistedAt() {
        return Instant.ofEpochMilli(
                current != null ? current.worker().enlistedAt() : tombstone == null ? 0 : tombstone.enlistedAt());
    }

    /** Why the hero moved; empty for its first placement, or if unknown. */
    public String reason(Placement placement) {
        Placement.Reason reason = placement.reason();
        if (reason == null) {
            return "";
        }
        String former = placements.get(placements.indexOf(placement) - 1).city();
        return TakeoverBanner.describe(reason, former, placement.city());
    }
}
