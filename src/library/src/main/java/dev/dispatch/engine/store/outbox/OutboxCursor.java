package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.grid.roster.RosterId;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which rows the relay gets next. Only {@link #prefer} is thread-safe.
 *
 * <p>Each page has the rows with the highest ids, so a new row waits for no backlog of other workers. Usually these are all rows, and one query
 * is enough. Otherwise an {@link OutboxSweep} adds older rows, but only if some of them are new to the relay, or are due for a retry. A row
 * that commits while a fan-out is saved lies among the rows of the fan-out, so the sweep begins with the workers that wake-up calls have named.
 */
final class OutboxCursor implements OutboxRelay.PageReader {
    private final OutboxTable table;
    private final InstantSource clock;
    private final LastRowsCache lastRows = new LastRowsCache();
    private final BlockingQueue<WorkerId> preferred = new ArrayBlockingQueue<>(OutboxSweep.MAX_QUERIES);
    private @Nullable OutboxSweep sweep;

    /** Whether the outbox may have rows that neither a page has had, nor the present sweep will reach. */
    private boolean hasUnseenRows;

    /** Whether so many rows wait that it is not worth reading a whole page of the newest ones. */
    private boolean isCongested;

    /** The highest id that the last page has seen. */
    private long seenId;

    private boolean wasFull;

    OutboxCursor(OutboxTable table, InstantSource clock) {
        this.table = table;
        this.clock = clock;
    }

    @Override
    public boolean mayHaveRows() {
        return table.hasRows();
    }

    @Override
    public void prefer(Collection<WorkerId> workers) {
        workers.forEach(preferred::offer);
    }

    @Override
    public OutboxPage read(Set<RosterId> rosters, WorkerBackoff backoff) {
        Set<WorkerId> first = new HashSet<>();
        preferred.drainTo(first);
        OutboxTable.Newest newest =
                table.readNewest(rosters, isCongested ? OutboxSweep.FEW_ROWS : OutboxRelay.PAGE, wasFull);
        hasUnseenRows |= (newest.isFull() && newest.firstId() > seenId)
                || !newest.leftOut().stream().allMatch(backoff::isWaiting);
        seenId = newest.lastId();
        wasFull = newest.isFull();
        if (!newest.isFull() && newest.leftOut().isEmpty()) {
            sweep = null;
            hasUnseenRows = false;
            isCongested = newest.rows().stream()
                            .filter(row -> backoff.isWaiting(row.workerId()))
                            .count()
                    >= OutboxSweep.FEW_ROWS;
            return OutboxPage.of(newest.rows());
        }
        return sweep != null || hasUnseenRows || backoff.untilPass(clock.millis()) == 0
                ? addOlderRows(newest.rows(), first, rosters, backoff)
                : new OutboxPage(newest.rows(), OutboxPage.Rest.BACKLOG);
    }

    private OutboxPage addOlderRows(
            List<PendingRow> newest, Set<WorkerId> first, Set<RosterId> rosters, WorkerBackoff backoff) {
        OutboxSweep present = sweep != null ? sweep : new OutboxSweep(lastRows, backoff);
        boolean needsAnotherPass = sweep != null && hasUnseenRows;
        sweep = null; // a failure begins a new pass
        hasUnseenRows = true;
        lastRows.expire(clock.millis());
        Set<String> kinds = rosters.stream().map(RosterId::kind).collect(Collectors.toSet());
        Set<WorkerId> served = newest.stream().map(PendingRow::workerId).collect(Collectors.toSet());
        List<PendingRow> rows = new ArrayList<>(newest);
        rows.addAll(table.readByWorker(
                kinds,
                index -> present.nextPage(
                        index,
                        first,
                        worker -> rosters.contains(worker.roster()) && !served.contains(worker),
                        clock.millis())));
        hasUnseenRows = needsAnotherPass || present.isPageFull(); // a full page may lack rows of its last workers
        if (!present.isComplete()) {
            sweep = present;
            return new OutboxPage(rows, OutboxPage.Rest.NEXT_PAGE);
        }
        isCongested = present.isCongested();
        return new OutboxPage(rows, hasUnseenRows ? OutboxPage.Rest.NEXT_PASS : OutboxPage.Rest.NONE);
    }
}
