package dev.dispatch.center.simulation;

import static dev.dispatch.center.simulation.Invariants.require;

import dev.dispatch.center.simulation.History.Incarnation;
import dev.dispatch.center.simulation.Invariants.Life;
import dev.dispatch.center.store.SimulatedStore;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.grid.roster.RosterSnapshot;
import dev.dispatch.grid.roster.RosterSnapshot.TombstoneColumns;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Remembers what has been saved, and checks what is loaded. */
final class StoreInvariants {
    /** How long a change may wait to be saved while the store works. */
    private static final long UNSAVED_TIME = 1_000;

    /** A save waits for the backups twice, and the network may stall each time. */
    private static final long STALL_TIME = 3_400;

    /** Longer than a center waits after an error of the store. */
    private static final long RECOVERY_TIME = 15_000;

    private final Schedule.Settings settings;
    private final Invariants invariants;
    private final Map<Incarnation, Life> lives;
    private final SimulatedStore database;

    /** The latest saved hero of each name, by partition. */
    private final Map<Integer, Map<String, WorkerSnapshot>> latest = new HashMap<>();

    /** Partitions that have not been loaded since all centers stopped. */
    private final Set<Integer> stopped = new HashSet<>();

    /** What was acknowledged until then was saved before the last stop of all centers. */
    private long savedUntil;

    StoreInvariants(Invariants invariants, SimulatedStore database) {
        this.settings = invariants.settings;
        this.invariants = invariants;
        this.lives = invariants.lives;
        this.database = database;
    }

    /** Heroes of a partition were saved. */
    void saved(int partition, Iterable<WorkerSnapshot> heroes) {
        for (WorkerSnapshot hero : heroes) {
            latest(partition).merge(hero.name(), hero, StoreInvariants::later);
        }
        Map<String, WorkerSnapshot> rows = database.rows(partition);
        latest(partition).forEach((name, last) -> {
            WorkerSnapshot row = Objects.requireNonNull(rows.get(name));
            boolean kept = row.enlistedAt() == last.enlistedAt() && (last.isAlive() || !row.isAlive());
            require(kept, Invariant.SAVED_HEROES_RETURN, last, "was replaced by", row);
        });
    }

    private static WorkerSnapshot later(WorkerSnapshot a, WorkerSnapshot b) {
        return Collections.max(
                List.of(a, b),
                Comparator.comparing(WorkerSnapshot::enlistedAt)
                        .thenComparing(hero -> !hero.isAlive())
                        .thenComparing(WorkerSnapshot::turns));
    }

    /**
     * All centers begin to stop. The store has worked since {@code failedAt}, and the network since
     * {@code stalledUntil}.
     */
    void stopping(long now, long failedAt, long stalledUntil) {
        boolean calm = Math.max(failedAt, invariants.disturbedAt) < now - RECOVERY_TIME;
        long wait = stalledUntil < now - UNSAVED_TIME ? UNSAVED_TIME : UNSAVED_TIME + STALL_TIME;
        savedUntil = calm ? now - wait : Long.MIN_VALUE;
    }

    /** All centers have stopped. */
    void stopped() {
        for (int partition = 0; partition < settings.partitions(); partition++) {
            stopped.add(partition);
        }
    }

    /** A center has read a partition. */
    void read(int partition, HeroRoster roster) {
        check(partition, roster, stopped.contains(partition) ? savedUntil : Long.MIN_VALUE);
    }

    /**
     * The owner of a partition has created its roster from the store.
     *
     * @param virtualOffset from the time of the cluster to virtual time
     */
    void loaded(History history, Replica replica, long virtualOffset) {
        int partition = replica.partition;
        boolean first = stopped.remove(partition);
        history.forget();
        RosterSnapshot state = replica.snapshot();
        history.fallen.addAll(incarnations(state.terminated()));
        for (Incarnation fallen : incarnations(replica.roster().extras().fallen())) {
            history.fallen.add(fallen);
            // A hero that fell since the last save may still be loaded alive by another side
            life(fallen).ended = true;
        }
        for (WorkerSnapshot hero : replica.roster().living()) {
            Incarnation incarnation = Incarnation.of(hero);
            Life life = life(incarnation);
            history.turns.put(incarnation, hero.turns());
            life.shift = database.shiftSince(life.run);
            long dueAt = settings.rules().dueAt(hero.enlistedAt(), hero.turns()) + life.shift;
            require(hero.nextTurnAt() == dueAt, Invariant.DEADLINES_FIT, hero, "is loaded with another deadline");
            life.enlistedAt = virtualOffset + hero.enlistedAt() + life.shift;
            life.excused = false;
            life.endAcknowledgedAt = Invariants.NEVER; // its end was lost, unless another side of a split has it
            life.ended &= !first;
        }
        if (first) {
            lives.forEach((incarnation, life) -> life.excused |= life.partition == partition
                    && !incarnation.is(replica.roster().find(incarnation.name())));
        }
    }

    private static List<Incarnation> incarnations(TombstoneColumns ends) {
        return IntStream.range(0, ends.names().length)
                .mapToObj(i -> new Incarnation(ends.names()[i], ends.enlistedAt()[i]))
                .toList();
    }

    /** Compares the rows of a partition with its roster, and with the roster that would be loaded. */
    void atRest(int partition, HeroRoster roster, HeroRoster loaded) {
        Map<String, WorkerSnapshot> rows = database.rows(partition);
        for (WorkerSnapshot hero : roster.living()) {
            WorkerSnapshot row = rows.get(hero.name());
            Life life = life(Incarnation.of(hero));
            boolean agrees = row != null && row.isAlive() && row.enlistedAt() == hero.enlistedAt();
            boolean older = row == null || row.enlistedAt() < hero.enlistedAt();
            boolean mayDiffer =
                    !older && (life.excused || (invariants.hasForked && (life.ended || !life.isAcknowledged())));
            require(agrees || mayDiffer, Invariant.STORE_AGREES, hero, "is saved as", row);
        }
        for (WorkerSnapshot row : rows.values()) {
            Incarnation incarnation = Incarnation.of(row);
            WorkerSnapshot hero = roster.find(row.name());
            Life life = life(incarnation);
            boolean mayBeLost = life.excused || (invariants.hasForked && !life.isAcknowledged());
            boolean lives = !row.isAlive() || incarnation.is(hero) || mayBeLost;
            require(lives, Invariant.STORE_AGREES, row, "is a row, but the roster has", hero);
            require(!row.isAlive() || invariants.isReplayable(row), Invariant.STATE_IS_REPLAYABLE, row, "is saved");
        }
        check(partition, loaded, Long.MAX_VALUE);
    }

    /** Checks a roster that was created from the store. What was acknowledged until then must have been saved. */
    private void check(int partition, HeroRoster loaded, long mustBeSavedUntil) {
        Map<String, WorkerSnapshot> rows = database.rows(partition);
        latest(partition).forEach((name, last) -> {
            Incarnation incarnation = Incarnation.of(last);
            WorkerSnapshot hero = loaded.find(name);
            if (!last.isAlive()) {
                require(hero == null, Invariant.SAVED_ENDS_ARE_FINAL, hero, "is loaded after", last);
            } else if (hero != null && incarnation.is(hero)) {
                require(hero.turns() >= last.turns(), Invariant.SAVED_HEROES_RETURN, hero, "was saved as", last);
                require(invariants.isReplayable(hero), Invariant.STATE_IS_REPLAYABLE, hero, "is loaded");
            } else if (!fell(incarnation, loaded)) {
                Life life = life(incarnation);
                WorkerSnapshot row = Objects.requireNonNull(rows.get(name));
                boolean mayBeMissing = !row.isAlive() && (!life.isAcknowledged() || life.ended || life.excused);
                require(mayBeMissing, Invariant.SAVED_HEROES_RETURN, incarnation, "is not loaded, its row is", row);
            }
        });
        for (WorkerSnapshot hero : loaded.living()) {
            WorkerSnapshot last = latest(partition).get(hero.name());
            boolean expected = Incarnation.of(hero).is(last);
            require(expected, Invariant.SAVED_HEROES_RETURN, hero, "is loaded instead of", last);
        }
        lives.forEach((incarnation, life) -> {
            WorkerSnapshot last = latest(partition).get(incarnation.name());
            if (life.partition != partition || (last != null && last.enlistedAt() > incarnation.enlistedAt())) {
                return;
            }
            boolean mustBeSaved = life.isStored || (life.acknowledgedAt < mustBeSavedUntil && !life.excused);
            boolean isSaved = last != null || life.ended || !mustBeSaved;
            require(isSaved, Invariant.ACKNOWLEDGED_CHANGES_ARE_SAVED, incarnation, "is not saved");
            boolean endMustBeSaved = life.isEndStored || (life.endAcknowledgedAt < mustBeSavedUntil && !life.excused);
            boolean isEndSaved = (last != null && !last.isAlive()) || !endMustBeSaved;
            require(isEndSaved, Invariant.ACKNOWLEDGED_CHANGES_ARE_SAVED, incarnation, "was terminated; saved:", last);
        });
    }

    /** Whether a hero took the turns since it was saved, and fell as the rules say. */
    private boolean fell(Incarnation incarnation, HeroRoster loaded) {
        Tombstone tombstone = loaded.lookUp(incarnation.name()).tombstone();
        if (tombstone == null
                || tombstone.cause() != Tombstone.Cause.FALLEN
                || tombstone.enlistedAt() != incarnation.enlistedAt()) {
            return false;
        }
        invariants.checkFall(incarnation, tombstone.turns(), loaded);
        return true;
    }

    private Life life(Incarnation incarnation) {
        return Objects.requireNonNull(lives.get(incarnation));
    }

    private Map<String, WorkerSnapshot> latest(int partition) {
        return latest.computeIfAbsent(partition, first -> new TreeMap<>());
    }
}
