package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.shards.ShardRequests;
import dev.dispatch.engine.cluster.shards.ShardRequests.Answers;
import dev.dispatch.engine.shard.SaveLog.Summary;
import dev.dispatch.engine.shard.common.ShardId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The work of a graceful shutdown. It is done when the store has all changes that the shards had at its start.
 *
 * <p>The last save covers the shards of other instances, too. Their owner may be shutting down at the same time, and
 * this instance may have changed them after the owner's last save.
 */
final class LastSave {

    /**
     * How far the store must get.
     *
     * @param numbers the number of the version for each shard. It is fixed, because other instances may go on making
     *     changes
     * @param open the shards that are not known to have reached their number
     */
    private record Targets(Map<ShardId, Long> numbers, Set<ShardId> open) {}

    private final LoopContext context;
    private final TableMaintenance maintenance;
    private final ShardReview review;
    private final ShardSaver saver;

    /** Null before the start, and again if the store loses data, because what was already saved may be lost. */
    private @Nullable Targets targets;

    LastSave(LoopContext context, TableMaintenance maintenance, ShardReview review, ShardSaver saver) {
        this.context = context;
        this.maintenance = maintenance;
        this.review = review;
        this.saver = saver;
    }

    /** Takes one step, and returns whether the last save is done. */
    boolean step(Permit permit) {
        Answers<ShardId, Summary> summaries = context.owned.refreshAll(permit.epoch());
        if (maintenance.run()) {
            targets = null; // the store has lost rows
        }
        if (maintenance.awaitsShards()) {
            return false;
        }
        if (targets == null) {
            targets = begin(summaries.given(), permit);
        }
        Map<ShardId, Summary> unsaved = findBelow(targets);
        if (review.compareIfDue(unsaved, permit.epoch(), context.nextComparison.isDue())) {
            targets = null; // the store has gone back in time
        }
        saver.saveInBatches(unsaved, permit);
        saver.saveWaiting(permit); // other instances still send commands
        return targets != null && targets.open().isEmpty();
    }

    private Targets begin(Map<ShardId, Summary> summaries, Permit permit) {
        review.compareIfDue(summaries, permit.epoch(), context.nextComparison.isDue());
        saver.retryRejected(permit);
        // An old answer would give too low a target
        context.requests.forgetLate(new SaveCommand.QueueDeferredChanges());
        return new Targets(new HashMap<>(), new TreeSet<>(context.shards.all()));
    }

    /** Returns the shards that are still below their target, and drops those that have reached it. */
    private Map<ShardId, Summary> findBelow(Targets present) {
        Answers<ShardId, Summary> answers =
                context.requests.ask(present.open(), id -> new ShardRequests.Request<>(id, summaryCommand(id)));
        present.open().removeAll(answers.absent());
        Map<ShardId, Summary> unsaved = new TreeMap<>();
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
     * Frequent turns are normally saved only now and then, so the shards of this instance must add them to their
     * unsaved changes first. That includes a shard that has just moved away, because its new owner may have finished
     * its own last save before the move.
     */
    private SaveCommand<Summary> summaryCommand(ShardId id) {
        return context.owned.wasOwnedRecently(id)
                ? new SaveCommand.QueueDeferredChanges()
                : new SaveCommand.Summarize();
    }
}
