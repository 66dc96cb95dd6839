package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.ServedRosters;
import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.mailbox.Erasure;
import dev.dispatch.engine.model.query.Order;
import dev.dispatch.engine.model.query.Search;
import dev.dispatch.engine.model.query.Search.Result;
import dev.dispatch.engine.model.query.Selection;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.Deadline;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import dev.dispatch.engine.store.tables.FencedTable;
import dev.dispatch.engine.store.tables.FencedTable.Row;
import java.time.InstantSource;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the store has lost rows, by reading one row that it must have: the canary. Not thread-safe, except for
 * {@link #loaded}.
 */
public final class LostRowCheck {

    private static final RosterQuery.FindHits FIRST_WORKER =
            new RosterQuery.FindHits(new Search(Selection.ALL, Order.BY_NAME).taking(1, Search.Detail.SHORT_KEY));

    /** How long to wait for a roster. It is short, because no call is saved meanwhile. */
    private static final long TIMEOUT_MILLIS = 250;

    private static final Logger log = LoggerFactory.getLogger(LostRowCheck.class);

    private final FencedTable table;
    private final ServedRosters rosters;
    private final InstantSource clock;

    /** A row of the last save, or another one that the store had. */
    private @Nullable Row latest;

    /**
     * What {@link #latest} was at the previous check. A newer row would prove nothing, because it may have been saved
     * after the loss.
     */
    private @Nullable Row canary;

    /** Where to look for a canary next, while this instance has saved nothing. */
    private final Deque<RosterId> candidates = new ConcurrentLinkedDeque<>();

    LostRowCheck(FencedTable table, ServedRosters rosters, InstantSource clock) {
        this.table = table;
        this.rosters = rosters;
        this.clock = clock;
    }

    public void saved(RosterId id, WorkerSnapshot worker) {
        latest = canaryOf(id, worker);
    }

    /** Keeps only what tells the age of a row, because another instance may erase the worker. */
    private static Row canaryOf(RosterId id, WorkerSnapshot worker) {
        WorkerEntry age = new WorkerEntry(
                new byte[0], Deadline.planned(0, 0), worker.entry().version());
        return new Row(
                id,
                new WorkerSnapshot(worker.name(), age, worker.enlistedAt(), worker.turns(), 0, worker.endedAt(), null));
    }

    /** Must precede the commit that deletes a row, because that commit may throw and succeed all the same. */
    void erasing(Erasure erasure) {
        latest = latest != null && latest.worker().name().equals(erasure.name()) ? null : latest;
        canary = canary != null && canary.worker().name().equals(erasure.name()) ? null : canary;
    }

    public void loaded(RosterId id, WorkerRoster roster) {
        if (roster.size() > 0) {
            candidates.addFirst(id);
        }
    }

    /** Forgets the rows that the store has had so far, so that their absence does not count as a loss. */
    public void reset() {
        latest = null;
        canary = null;
    }

    /**
     * Whether the store lacks a row that it had: somebody deleted it or restored a backup, or a replica that was behind
     * has taken over.
     */
    boolean hasLostRows(Set<RosterId> loaded) {
        boolean isLost = false;
        if (canary != null && loaded.contains(canary.roster())) {
            WorkerSnapshot saved = canary.worker();
            boolean isMissing = table.find(canary.roster(), saved.name())
                    .map(row -> table.replaces(row, saved) && !table.replaces(saved, row))
                    .orElse(true);
            // The row of a worker that ended long ago proves nothing: it may be deleted at any time
            boolean isExpired = !saved.isAlive() && clock.millis() - saved.endedAt() > FencedTable.ENDS_MILLIS;
            isLost = isMissing && !isExpired;
            latest = isMissing || isExpired ? null : latest;
        } else if (!loaded.isEmpty() && (latest == null || !loaded.contains(latest.roster()))) {
            latest = findSaved(loaded);
        }
        canary = latest;
        return isLost;
    }

    /** Looks for any stored worker. Each call tries one more roster. */
    private @Nullable Row findSaved(Set<RosterId> loaded) {
        candidates.retainAll(loaded);
        if (candidates.isEmpty()) {
            candidates.addAll(loaded);
        }
        RosterId id = candidates.removeFirst();
        Result first = rosters.submit(id, FIRST_WORKER)
                .toCompletableFuture()
                .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    log.debug("{} did not answer; the next check asks another roster", id, failure);
                    return null;
                })
                .join();
        return first == null || first.hits().isEmpty()
                ? null
                : table.find(id, first.hits().getFirst().name())
                        .map(worker -> canaryOf(id, worker))
                        .orElse(null);
    }
}
