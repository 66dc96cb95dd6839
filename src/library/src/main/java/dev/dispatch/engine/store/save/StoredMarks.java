package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.SaveLog.Summary;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.roster.RosterId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Caches the mark of each roster's last save, so that the {@link Relay} need not ask for it before each read. An
 * outdated mark is safe: the roster refuses the rows, and a pass applies them after the next review. Not thread-safe.
 */
final class StoredMarks {

    private final RosterRequests requests;
    private final Map<RosterId, Mark> known = new HashMap<>();
    private Permit knownWith = Permit.PENDING;

    StoredMarks(RosterRequests requests) {
        this.requests = requests;
    }

    /** Leaves out the rosters that are missing, late, or not compared since the last loss of an instance. */
    Map<RosterId, Mark> find(Set<RosterId> ids, Permit permit) {
        forgetOtherEpoch(permit);
        Set<RosterId> unknown = new TreeSet<>(ids);
        unknown.removeIf(known::containsKey);
        // A request for summaries could get a late answer to the same request of the review
        known.putAll(requests.submit(
                unknown, id -> new WorkerCommand.IfCompared<>(permit.since(), new WorkerCommand.FindStoredMark())));
        Map<RosterId, Mark> found = new TreeMap<>();
        ids.forEach(id -> found.computeIfAbsent(id, known::get));
        return found;
    }

    /** The store must have committed the mark, or a later read could still find the rows that its save deletes. */
    void remember(RosterId id, Mark mark, Permit permit) {
        forgetOtherEpoch(permit);
        known.put(id, mark);
    }

    void forget(Set<RosterId> ids) {
        ids.forEach(known::remove);
    }

    /** Keeps only the marks that these summaries confirm, because another instance may have saved a roster. */
    void retainConfirmed(Map<RosterId, Summary> summaries) {
        known.entrySet().removeIf(each -> {
            Summary summary = summaries.get(each.getKey());
            return summary == null || !summary.stored().equals(each.getValue());
        });
    }

    private void forgetOtherEpoch(Permit permit) {
        if (!permit.equals(knownWith)) {
            known.clear();
            knownWith = permit;
        }
    }
}
