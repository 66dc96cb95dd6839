package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.RosterRequests;
import dev.dispatch.engine.cluster.RosterRequests.Answers;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.instances.Permit;
import dev.dispatch.engine.model.SaveLog.Summary;
import dev.dispatch.engine.model.roster.RosterId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The work of a graceful shutdown. It is done when the store has all changes that the rosters had at its start.
 *
 * <p>The last save covers the rosters of other instances, too. Their owner may be shutting down at the same time, and
 * this instance may have changed them after the owner's last save.
 */
final class LastSave {

    /**
     * How far the store must get.
     *
     * @param numbers the number of the mark for each roster. It is fixed, because other instances may go on making
     *     changes
     * @param open the rosters that are not known to have reached their number
     */
    private record Targets(Map<RosterId, Long> numbers, Set<RosterId> open) {}

    private final LoopContext context;
    private final TableMaintenance maintenance;
    private final RosterReview review;
    private final RosterSaver saver;

    /** Null before the start, and again if the store loses data, because what was already saved may be lost. */
    private @Nullable Targets targets;

    LastSave(LoopContext context, TableMaintenance maintenance, RosterReview review, RosterSaver saver) {
        this.context = context;
        this.maintenance = maintenance;
        this.review = review;
        this.saver = saver;
    }

    /** Takes one step, and returns whether the last save is done. */
    boolean step(Permit permit) {
        Answers<RosterId, Summary> summaries = context.owned.refreshAll(permit.epoch());
        if (maintenance.run()) {
            targets = null; // the store has lost rows
        }
        if (maintenance.awaitsRosters()) {
            return false;
        }
        if (targets == null) {
            targets = begin(summaries.given(), permit);
        }
        Map<RosterId, Summary> unsaved = findBelow(targets);
        if (review.compareIfDue(unsaved, permit.epoch(), context.nextComparison.isDue())) {
            targets = null; // the store has gone back in time
        }
        saver.saveInBatches(unsaved, permit);
        saver.saveWaiting(permit); // other instances still send commands
        return targets != null && targets.open().isEmpty();
    }

    private Targets begin(Map<RosterId, Summary> summaries, Permit permit) {
        review.compareIfDue(summaries, permit.epoch(), context.nextComparison.isDue());
        saver.retryRejected(permit);
        // An old answer would give too low a target
        context.requests.forgetLate(new SaveCommand.QueueDeferredChanges());
        return new Targets(new HashMap<>(), new TreeSet<>(context.rosters.all()));
    }

    /** Returns the rosters that are still below their target, and drops those that have reached it. */
    private Map<RosterId, Summary> findBelow(Targets present) {
        Answers<RosterId, Summary> answers =
                context.requests.ask(present.open(), id -> new RosterRequests.Request<>(id, summaryCommand(id)));
        present.open().removeAll(answers.absent());
        Map<RosterId, Summary> unsaved = new TreeMap<>();
        answers.given().forEach((id, summary) -> {
            long target = present.numbers().computeIfAbsent(id, first -> summary.end());
            if (summary.isLoaded() && summary.needsSave() && summary.stored().number() < target) {
                unsaved.put(id, summary);
            } else {
                present.open().remove(id);
                context.extendStopTimeout();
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
        return context.owned.wasOwnedRecently(id)
                ? new SaveCommand.QueueDeferredChanges()
                : new SaveCommand.Summarize();
    }
}
