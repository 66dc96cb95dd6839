package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Collectors;

/**
 * Decides when the {@link OutboxRelay} runs, and for which workers. A row stays in the outbox until a save stores its
 * effect, so the relay says how soon the next review must come.
 */
final class RelayScheduler {

    /**
     * How many workers of wake-up calls can wait in each queue for the next step. A pass over the outbox finds the rows
     * of further workers.
     */
    private static final int MAX_NAMED = 500;

    private final LoopContext context;
    private final OutboxRelay relay;

    // A call that names one worker has its own queue, so batches cannot crowd it out. Most messages come in such calls
    private final BlockingQueue<WorkerId> namedAlone = new ArrayBlockingQueue<>(MAX_NAMED);
    private final BlockingQueue<WorkerId> namedInBatches = new ArrayBlockingQueue<>(MAX_NAMED);

    RelayScheduler(LoopContext context, OutboxRelay relay) {
        this.context = context;
        this.relay = relay;
    }

    /** Queues the workers of a wake-up call. Returns false if some do not fit. Any thread may call it. */
    boolean offer(Collection<WorkerId> workers) {
        BlockingQueue<WorkerId> named = workers.size() == 1 ? namedAlone : namedInBatches;
        return workers.stream().allMatch(named::offer);
    }

    /** Applies rows of the outbox to their shards. {@code isReview} says whether a review came first in this step. */
    void runIfDue(boolean isReview, Permit permit) {
        // Wake-up calls can get lost, so the relay also passes over the whole outbox, page by page. It reads a page
        // only after the saves of a review, because those delete the rows that are applied already
        if (isReview && relay.untilPass() == 0) {
            context.nextReview.shortenTo(
                    relay.continuePass(context.owned.findVersions(context.shards.own(), permit), context.requests));
        }
        boolean hasRelayed = relayNamed(namedAlone, permit);
        hasRelayed |= relayNamed(namedInBatches, permit);
        if (isReview || hasRelayed) {
            context.nextReview.shortenTo(relay.untilPass());
        }
    }

    /** Returns false if the queue was empty. */
    private boolean relayNamed(BlockingQueue<WorkerId> named, Permit permit) {
        Set<WorkerId> workers = new HashSet<>();
        if (named.drainTo(workers) == 0) {
            return false;
        }
        Set<ShardId> ids = workers.stream().map(WorkerId::shard).collect(Collectors.toSet());
        ids.retainAll(context.shards.own());
        context.nextReview.shortenTo(
                relay.applyWorkers(workers, context.owned.findVersions(ids, permit), context.requests));
        return true;
    }
}
