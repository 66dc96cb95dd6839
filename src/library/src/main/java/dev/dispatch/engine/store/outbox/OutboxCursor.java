package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.OutboxRow;
import dev.dispatch.grid.roster.RosterId;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which rows the relay gets next. Not thread-safe.
 *
 * <p>Usually these are the oldest rows, which takes one query. A row with a low id can commit late, so that query has no offset. It would
 * therefore pass a backlog again and again, also one of another instance. While there is a backlog, an {@link OutboxSweep} reads instead.
 */
final class OutboxCursor implements OutboxRelay.PageReader {

    private final OutboxTable table;
    private final InstantSource clock;
    private final LastRowsCache lastRows = new LastRowsCache();

    private @Nullable OutboxSweep sweep;
    private boolean isCongested;
    private boolean wasPageFull;
    private long probedAt;

    OutboxCursor(OutboxTable table, InstantSource clock) {
        this.table = table;
        this.clock = clock;
    }

    @Override
    public boolean mayHaveRows() {
        return probe() > 0;
    }

    /** Looks for a backlog of messages in all rosters, and returns the number of rows that it has seen. */
    private int probe() {
        List<String> oldest = table.oldestOperations(OutboxRelay.PAGE);
        probedAt = clock.millis();
        isCongested |= oldest.size() == OutboxRelay.PAGE && oldest.contains(OutboxRow.Operation.SEND.name());
        return oldest.size();
    }

    @Override
    public OutboxPage read(Set<RosterId> rosters, WorkerBackoff backoff) {
        if (!isCongested && Math.abs(clock.millis() - probedAt) >= OutboxRelay.POLL_MILLIS) {
            probe();
        }
        return isCongested ? sweep(rosters, backoff) : readOldest(rosters, backoff);
    }

    private OutboxPage readOldest(Set<RosterId> rosters, WorkerBackoff backoff) {
        List<PendingRow> rows =
                table.readOldest(rosters, OutboxRelay.PAGE, wasPageFull).orElse(null);
        isCongested = rows == null
                || rows.stream()
                                .filter(row -> backoff.isWaiting(row.workerId()))
                                .count()
                        >= OutboxSweep.FEW_ROWS;
        if (rows == null || isCongested) {
            return sweep(rosters, backoff);
        }
        wasPageFull = rows.size() == OutboxRelay.PAGE;
        return new OutboxPage(rows, wasPageFull ? OutboxPage.Rest.NEXT_PAGE : OutboxPage.Rest.NONE);
    }

    private OutboxPage sweep(Set<RosterId> rosters, WorkerBackoff backoff) {
        OutboxSweep present = sweep != null ? sweep : new OutboxSweep(lastRows, backoff);
        sweep = null; // a failure begins a new pass
        lastRows.expire(clock.millis());
        Set<String> kinds = rosters.stream().map(RosterId::kind).collect(Collectors.toSet());
        OutboxPage page = table.readByWorker(kinds, index -> present.nextPage(index, rosters, clock.millis()));
        if (page.rest() == OutboxPage.Rest.NEXT_PAGE) {
            sweep = present;
        } else {
            isCongested = present.isCongested();
        }
        return page;
    }
}
