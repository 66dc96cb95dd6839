package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.model.SaveLog;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.store.ServedRosters;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Collects the rosters for the next {@link GroupCommit}. Any thread may {@link #add} a roster; only the loop saves. */
final class SaveQueue {

    private final ServedRosters rosters;
    private final FencedTable table;
    private final RosterRequests requests;
    private final GroupCommit commit;
    private final MarkComparison comparison;
    private final Set<RosterId> waiting = ConcurrentHashMap.newKeySet();

    SaveQueue(
            ServedRosters rosters,
            FencedTable table,
            RosterRequests requests,
            GroupCommit commit,
            MarkComparison comparison) {
        this.rosters = rosters;
        this.table = table;
        this.requests = requests;
        this.commit = commit;
        this.comparison = comparison;
    }

    /** Returns false if the roster is already waiting. */
    boolean add(RosterId id) {
        return waiting.add(id);
    }

    /** Saves all waiting rosters in one transaction. Returns false if the gate or the store has refused the save. */
    boolean flush(Permit permit) {
        Set<RosterId> ids = new TreeSet<>(waiting);
        waiting.removeAll(ids);
        ids.addAll(requests.lateFor(new SaveCommand.TakeCheckpoint(List.of())));
        ids.removeIf(id -> !rosters.hasKind(id.kind())); // a review saves a new kind, once the loop serves it
        boolean isSaved = commit.save(ids, permit);
        if (!isSaved) {
            comparison.requestWithin(CommitLoop.RETRY_MILLIS);
        }
        return isSaved;
    }

    /** Like {@link #flush}, with these rosters in the same transaction. */
    boolean flushWith(Collection<RosterId> ids, Permit permit) {
        waiting.addAll(ids);
        return flush(permit);
    }

    /**
     * Saves the rosters that have unsaved changes. Each batch takes the waiting rosters along, so a call waits for one
     * batch at most.
     */
    void saveInBatches(Map<RosterId, SaveLog.Summary> summaries, Permit permit) {
        Map<RosterId, Long> rows = new TreeMap<>();
        summaries.forEach((id, summary) -> {
            if (summary.needsSave()) {
                rows.put(id, (long) summary.unsaved());
            }
        });
        for (List<RosterId> batch : ServedRosters.batches(rows, table.batchSize())) {
            if (!flushWith(batch, permit)) {
                return;
            }
        }
    }

    /**
     * Saves the rejected workers again, roster by roster. If the store rejected too many rows at once, that would count
     * as an outage.
     */
    void retryRejected(Collection<RosterId> ids, Permit permit) {
        for (RosterId id : ids) {
            Map<RosterId, Boolean> answered = requests.submit(List.of(id), any -> new SaveCommand.RetryRejected());
            if (!flushWith(answered.keySet(), permit)) {
                return;
            }
        }
    }
}
