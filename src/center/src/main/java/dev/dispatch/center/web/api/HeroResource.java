package dev.dispatch.center.web.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Instant;
import java.util.UUID;

/** A superhero in the JSON of the API. */
record HeroResource(
        String name,
        @JsonUnwrapped Superhero state,
        int epoch,
        Instant homedAt,
        Instant nextTurnAt,
        Instant enlistedAt,
        int turns,
        String center,
        UUID centerId) {
    static HeroResource of(LocatedWorker located) {
        WorkerSnapshot worker = located.worker();
        return new HeroResource(
                worker.name(),
                Superhero.of(worker),
                worker.epoch(),
                Instant.ofEpochMilli(worker.homedAt()),
                Instant.ofEpochMilli(worker.nextTurnAt()),
                Instant.ofEpochMilli(worker.enlistedAt()),
                worker.turns(),
                located.instance(),
                located.instanceId());
    }
}
