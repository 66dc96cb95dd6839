package dev.dispatch.engine.store.outbox.table;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.store.outbox.OutboxPage;
import dev.dispatch.engine.store.outbox.OutboxPage.Rest;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.WorkerBackoff;
import dev.dispatch.engine.store.outbox.table.OutboxIndex.Entry;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the pages of the relay from the {@link OutboxTable}. Not thread-safe. */
public final class OutboxReader implements OutboxRelay.PageReader {

    private final OutboxTable table;
    private final DeadRowScanner deadRows;
    private final InstantSource clock;
    private final LastRowsCache lastRows = new LastRowsCache();

    private @Nullable OutboxPass pass;

    public OutboxReader(OutboxTable table, DeadRowScanner deadRows, InstantSource clock) {
        this.table = table;
        this.deadRows = deadRows;
        this.clock = clock;
    }

    @Override
    public OutboxPage readWorkers(Set<WorkerId> workers) {
        return read(page -> {
            int limit = OutboxRelay.PAGE + 1;
            List<Entry> entries = page.index.entries(workers, limit);
            if (entries.size() == limit) { // the backlog of one worker may hide the others
                workers.stream()
                        .limit(OutboxPass.MAX_QUERIES)
                        .forEach(worker -> page.addFromBacklog(worker, OutboxPass.FEW_ROWS));
                return Rest.NEXT_PASS;
            }
            Entry.byWorker(entries).forEach((worker, some) -> page.add(some, workers.contains(worker) ? limit : 0));
            return page.hasRoom() ? Rest.NONE : Rest.NEXT_PASS;
        });
    }

    @Override
    public OutboxPage readPass(Set<ShardId> shards, WorkerBackoff backoff) {
        OutboxPass present = pass != null ? pass : new OutboxPass(backoff);
        pass = null; // a failure ends the pass
        if (shards.isEmpty()) {
            return OutboxPage.of(List.of());
        }
        OutboxPage page = read(next -> present.fill(next, shards, clock.millis()));
        pass = page.rest() == Rest.NEXT_PAGE ? present : null;
        return page;
    }

    private OutboxPage read(Function<PageBuilder, Rest> fill) {
        lastRows.expire(clock.millis());
        return deadRows.read(table, index -> {
            PageBuilder page = new PageBuilder(index, lastRows, clock.millis());
            return page.build(fill.apply(page));
        });
    }
}
