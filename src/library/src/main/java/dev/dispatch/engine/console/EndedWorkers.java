package dev.dispatch.engine.console;

import dev.dispatch.engine.client.KindClient;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.shard.query.Paging;
import dev.dispatch.engine.shard.query.Paging.Page;
import dev.dispatch.engine.shard.query.Search.Result;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Lists the finished and terminated workers of a kind. The store has them for as long as {@code keep-ended} says. The
 * shards have only the latest ones, including those that are not saved yet.
 *
 * <p>The list begins with the latest worker, and counts at most 10,000.
 */
record EndedWorkers(KindClient<?> client) {
    private static final Comparator<WorkerSnapshot> LATEST_FIRST =
            Comparator.comparingLong(WorkerSnapshot::endedAt).reversed().thenComparing(WorkerSnapshot::name);

    Page page(Selection selection, Paging paging) {
        long since = System.currentTimeMillis()
                - client.kind().settings().keepEnded().toMillis();
        return client.storeReader()
                .map(store -> store.listEnded(client.kind().name(), selection, since, paging))
                .orElseGet(() -> inShards(selection, since, paging));
    }

    private Page inShards(Selection selection, long since, Paging paging) {
        Set<String> names = new HashSet<>(); // as in a store, only the latest worker of each
        List<WorkerSnapshot> all =
                client.query(client.keys(), new ShardQuery.FindRecentlyEnded(selection)).values().stream()
                        .flatMap(Result::workers)
                        .filter(ended -> ended.endedAt() >= since)
                        .sorted(LATEST_FIRST)
                        .filter(ended -> names.add(ended.name()))
                        .toList();
        return new Page(paging.cut(all), all.size());
    }
}
