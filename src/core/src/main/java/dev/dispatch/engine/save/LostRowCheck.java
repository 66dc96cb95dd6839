package dev.dispatch.engine.save;

import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerOrder;
import dev.dispatch.engine.roster.WorkerQuery;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.save.StoreTable.Row;
import dev.dispatch.engine.sql.Database;
import java.time.InstantSource;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that the store has lost rows, by looking for one row that it had. Not thread-safe, except for {@link #loaded}. */
final class LostRowCheck {

    private static final RosterQuery.SelectWorkers FIRST_WORKER =
            new RosterQuery.SelectWorkers(new WorkerQuery("", WorkerOrder.NAME, false, null), 1);

    /** Calls wait meanwhile. */
    private static final long PATIENCE_MILLIS = 250;

    private static final Logger log = LoggerFactory.getLogger(LostRowCheck.class);

    private final StoreTable table;
    private final KindRosters rosters;
    private final InstantSource clock;

    /** A row of the last save, or another one that the store had. */
    private @Nullable Row latest;

    /** The latest row at the last check. If the store lacks it, others are lost as well; later saves cannot hide that. */
    private @Nullable Row witness;

    /** Where to look for a witness next, while this instance has saved nothing. */
    private final Deque<RosterId> candidates = new ConcurrentLinkedDeque<>();

    LostRowCheck(StoreTable table, KindRosters rosters, InstantSource clock) {
        this.table = table;
        this.rosters = rosters;
        this.clock = clock;
    }

    void saved(RosterId id, WorkerSnapshot worker) {
        latest = new Row(id, worker);
    }

    void loaded(RosterId id, Roster roster) {
        if (roster.size() > 0) {
            candidates.addFirst(id);
        }
    }

    /** Whether the store lacks a row that it had: somebody deleted it or restored a backup, or a replica that was behind has taken over. */
    boolean hasLostRows(Set<RosterId> loaded) {
        boolean isLost = false;
        if (witness != null && loaded.contains(witness.roster())) {
            WorkerSnapshot saved = witness.worker();
            Database database = table.database();
            boolean isMissing = table.find(witness.roster(), saved.name())
                    .map(row -> database.replaces(row, saved) && !database.replaces(saved, row))
                    .orElse(true);
            // The row of a worker that ended long ago proves nothing: it may be deleted at any time
            boolean isExpired = !saved.lives() && clock.millis() - saved.endedAt() > StoreTable.ENDS_MILLIS;
            isLost = isMissing && !isExpired;
            latest = isMissing || isExpired ? null : latest;
        } else if (!loaded.isEmpty() && (latest == null || !loaded.contains(latest.roster()))) {
            latest = findSaved(loaded);
        }
        witness = latest;
        return isLost;
    }

    /** Looks into one roster at each call. */
    private @Nullable Row findSaved(Set<RosterId> loaded) {
        candidates.retainAll(loaded);
        if (candidates.isEmpty()) {
            candidates.addAll(loaded);
        }
        RosterId id = candidates.removeFirst();
        Roster.Slice first = rosters.submit(id, FIRST_WORKER)
                .toCompletableFuture()
                .orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    log.debug("{} did not answer; the next check asks another roster", id, failure);
                    return null;
                })
                .join();
        return first == null || first.workers().isEmpty()
                ? null
                : table.find(id, first.workers().get(0).name())
                        .map(worker -> new Row(id, worker))
                        .orElse(null);
    }
}
