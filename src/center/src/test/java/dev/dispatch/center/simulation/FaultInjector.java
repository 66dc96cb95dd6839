package dev.dispatch.center.simulation;

import dev.dispatch.center.simulation.Operation.Beat;
import dev.dispatch.center.simulation.Operation.Merge;
import dev.dispatch.center.superhero.registry.PlannedTermination.State;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.RosterSnapshot;
import dev.dispatch.grid.roster.RosterSnapshot.TombstoneColumns;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs operations with the planted fault of a simulation, if it has one. */
final class FaultInjector {
    private final Simulation simulation;
    private final @Nullable Fault planted;

    FaultInjector(Simulation simulation) {
        this.simulation = simulation;
        this.planted = simulation.planted;
    }

    @Nullable
    Object run(Operation operation, Replica replica, boolean isBackup) {
        if (planted == Fault.BACKUP_SKIPS_BEAT && isBackup && operation instanceof Beat && simulation.oneIn(50)) {
            return null;
        }
        HeroRoster.Extras before = replica.extras();
        Object answer = (operation instanceof Merge merge ? adapt(merge, replica) : operation).run(replica);
        replica.changed();
        if (planted == Fault.EPOCH_SKIPPED && operation instanceof Beat) {
            rebuild(replica, before.epoch(), replica.roster().extras().fallen(), hero -> true);
        } else if (planted == Fault.UNDO_IGNORED && operation instanceof Operation.ChangePlan) {
            replica.plans.replaceAll((id, plan) -> plan.state() == State.UNDONE ? plan.withState(State.PLANNED) : plan);
        } else if (planted == Fault.TURN_COUNTED_TWICE && answer instanceof TurnReport report && report.turns() > 0) {
            report.outcomes()[0]++;
        }
        return answer;
    }

    private Merge adapt(Merge merge, Replica replica) {
        Replica merging = merge.merging().copy();
        if (planted == Fault.EARLIER_INCARNATION_WINS) {
            drop(replica, merging, (hero, rival) -> hero.enlistedAt() > rival.enlistedAt());
        } else if (planted == Fault.FEWER_TURNS_WIN) {
            drop(replica, merging, (hero, rival) -> hero.turns() > rival.turns());
        } else if (planted == Fault.MERGE_REVIVES_FALLEN) {
            TombstoneColumns none = new TombstoneColumns(new String[0], new long[0], new long[0], new int[0]);
            List.of(merging, replica)
                    .forEach(side -> rebuild(side, side.extras().epoch(), none, hero -> true));
        }
        return new Merge(merging);
    }

    /** Drops heroes that lose against their namesakes on the other side. */
    private static void drop(Replica one, Replica other, BiPredicate<WorkerSnapshot, WorkerSnapshot> loses) {
        for (Replica side : List.of(one, other)) {
            HeroRoster rivals = (side == one ? other : one).roster();
            rebuild(side, side.extras().epoch(), side.roster().extras().fallen(), hero -> {
                WorkerSnapshot rival = rivals.find(hero.name());
                return rival == null || !loses.test(hero, rival);
            });
        }
    }

    /** Replaces a roster by one with another epoch, other tombstones of the fallen, and only those heroes that pass. */
    private static void rebuild(Replica replica, int epoch, TombstoneColumns fallen, Predicate<WorkerSnapshot> isKept) {
        RosterSnapshot state = replica.snapshot();
        HeroRoster other = HeroRoster.of(
                new RosterSnapshot(
                        new String[0],
                        new int[0],
                        new long[0],
                        new long[0],
                        state.terminated(),
                        state.commands(),
                        state.commandsAt(),
                        state.answers()),
                new HeroRoster.Extras(
                        new int[0],
                        fallen,
                        epoch,
                        replica.extras().placements(),
                        new int[0],
                        replica.extras().changes()));
        replica.roster().living().stream().filter(isKept).forEach(other::restore);
        replica.roster = other;
        replica.changed();
    }

    void promote(Replica replica) {
        if (planted == Fault.PROMOTED_EMPTY) {
            replica.roster = null;
            replica.changed();
        } else if (planted == Fault.CHANGES_LOST_BY_NEW_OWNER) {
            HeroRoster roster = replica.roster();
            for (Placement home : replica.extras().placements()) {
                var unused = roster.markSaved(home.centerId(), roster.position(), true);
            }
            replica.changed();
        }
    }
}
