package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.model.SaveLog.Summary;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.store.StoreLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The last save of a graceful shutdown. It is complete when the store has all changes that the rosters had when the
 * save began.
 *
 * <p>It covers the rosters of other instances, too. Their owner may be shutting down at the same time, and this
 * instance may have changed them after the owner's last save. Not thread-safe.
 */
final class ShutdownSave {

    private final StoreLoop<?> loop;
    private final RosterRequests requests;
    private final OwnedRosters owned;
    private final LostRowRepair repair;
    private final MarkComparison comparison;
    private final SaveQueue saves;

    /**
     * The number of the mark that the store must reach for each roster. It is fixed, because other instances may go on
     * making changes.
     */
    private final Map<RosterId, Long> targets = new HashMap<>();

    /** The rosters that are not known to have reached their target. */
    private final Set<RosterId> remaining = new TreeSet<>();

    /** Becomes false again if the store loses data, because what was already saved may be lost. */
    private boolean hasBegun;

    ShutdownSave(
            StoreLoop<?> loop,
            RosterRequests requests,
            OwnedRosters owned,
            LostRowRepair repair,
            MarkComparison comparison,
            SaveQueue saves) {
        this.loop = loop;
        this.requests = requests;
        this.owned = owned;
        this.repair = repair;
        this.comparison = comparison;
        this.saves = saves;
    }

    /** Saves what it can, and returns whether the save is complete. */
    boolean step(Permit permit) {
        Map<RosterId, Summary> summaries = owned.refresh().given();
        if (repair.checkAndRepair(owned)) {
            hasBegun = false;
        }
        if (repair.isPending()) {
            return false;
        }
        if (!hasBegun) {
            begin(summaries, permit);
        }
        Map<RosterId, Summary> unsaved = findUnsaved();
        boolean wentBack = comparison.compareIfDue(unsaved, permit.epoch());
        if (wentBack) {
            hasBegun = false;
        }
        saves.saveInBatches(unsaved, permit);
        saves.flush(permit); // other instances still make calls
        return hasBegun && remaining.isEmpty();
    }

    private void begin(Map<RosterId, Summary> summaries, Permit permit) {
        comparison.compareIfDue(summaries, permit.epoch());
        saves.retryRejected(owned.withRejectedWorkers(), permit);
        requests.forgetLate(new SaveCommand.QueueDeferredChanges()); // an old answer would give too low a target
        targets.clear();
        remaining.clear();
        remaining.addAll(loop.rosters.all());
        hasBegun = true;
    }

    /** Returns the remaining rosters that are below their target, and drops those that have reached it. */
    private Map<RosterId, Summary> findUnsaved() {
        RosterRequests.Answers<RosterId, Summary> answers =
                requests.ask(remaining, id -> new RosterRequests.Request<>(id, summaryCommand(id)));
        remaining.removeAll(answers.absent());
        Map<RosterId, Summary> unsaved = new TreeMap<>();
        answers.given().forEach((id, summary) -> {
            long target = targets.computeIfAbsent(id, first -> summary.end());
            if (summary.isLoaded() && summary.needsSave() && summary.stored().number() < target) {
                unsaved.put(id, summary);
            } else {
                remaining.remove(id);
                loop.extendStopTimeout();
            }
        });
        return unsaved;
    }

    /**
     * Frequent turns are normally saved only now and then, so the rosters of this instance must add them to their
     * unsaved changes first. That includes a roster that has just moved away, because its new owner may have finished
     * its own last save before the move.
     */
    private SaveCommand<Summary> summaryCommand(RosterId id) {
        return owned.wasOwnedRecently(id) ? new SaveCommand.QueueDeferredChanges() : new SaveCommand.Summarize();
    }
}
