package dev.dispatch.center.store;

import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.store.StoreStatus;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.springframework.stereotype.Component;

/** Heroes that have ended, for as long as the store keeps them: longer than rosters do. Thread-safe. */
@Component
public class EndedHeroes {
    private final Rosters rosters;
    private final StoreStatus status;
    private final HeroDatabase database;

    /** One caller at a time asks a store that may not answer; the others wait a second at most. */
    private final Semaphore asking = new Semaphore(1);

    EndedHeroes(Rosters rosters, StoreStatus status, HeroDatabase database) {
        this.rosters = rosters;
        this.status = status;
        this.database = database;
    }

    /** How the latest hero of a name ended; empty if that is not known, or if the store fails. Waits for the store. */
    public Optional<Tombstone> find(String name) {
        if (!rosters.areStored() || status.failure() != null || !tryAcquire()) {
            return Optional.empty();
        }
        try {
            return database.find(rosters.key(name), name).flatMap(EndedHeroes::end);
        } catch (StoreException e) {
            return Optional.empty(); // the thread that saves reports the failure
        } finally {
            asking.release();
        }
    }

    private boolean tryAcquire() {
        try {
            return asking.tryAcquire(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static Optional<Tombstone> end(WorkerSnapshot hero) {
        return Optional.ofNullable(hero.cause())
                .map(cause -> new Tombstone(cause, hero.endedAt(), hero.enlistedAt(), hero.turns()));
    }
}
