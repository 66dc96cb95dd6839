package dev.dispatch.center.web.api;

import dev.dispatch.center.superhero.Career;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.worker.Status;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A superhero in the JSON of the API.
 *
 * @param epoch how often it has moved to another center. A move counts from the first turn there
 * @param homedAt when it last moved, or when it enlisted if it never did
 */
record HeroResource(
        String name,
        int health,
        Superhero.Activity activity,
        int fightsWon,
        int fightsLost,
        int rests,
        int epoch,
        Instant homedAt,
        @Nullable Instant nextTurnAt,
        Instant enlistedAt,
        int turns,
        String center,
        UUID centerId) {

    static HeroResource of(Status<Superhero> status, UUID centerId) {
        Superhero hero = status.state();
        Career career = hero.career();
        Career.Stay last = career.lastStay();
        return new HeroResource(
                status.name(),
                hero.health(),
                hero.activity(),
                hero.fightsWon(),
                hero.fightsLost(),
                hero.rests(),
                career.moves(),
                Instant.ofEpochMilli(last == null ? career.enlistedAt() : last.since()),
                status.nextTurn(),
                Instant.ofEpochMilli(career.enlistedAt()),
                hero.turns(),
                status.instance(),
                centerId);
    }
}
