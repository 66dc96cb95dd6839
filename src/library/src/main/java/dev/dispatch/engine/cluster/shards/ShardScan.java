package dev.dispatch.engine.cluster.shards;

import dev.dispatch.engine.cluster.member.transport.BatchScope;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.shard.query.Search;
import dev.dispatch.engine.shard.query.Search.Result;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads each shard of a kind once. Reads small shards in batches, because their pages would take two round trips each.
 * Thread-safe.
 */
final class ShardScan {
    /** A shard with more workers is read by pages. */
    private static final int SMALL = 4;

    /** The number of shards in the first batch. */
    private static final int FIRST_BATCH = 4;

    /** A later batch aims at so many workers. Their states take heap and grow stale until they are consumed. */
    private static final int READ_AHEAD = 32;

    private static final ShardQuery<Result> FIRST_WORKERS = new ShardQuery.FindHits(Search.forFirstWorkers(SMALL));

    private final ShardClient client;
    private final Set<Integer> unread;
    private final Map<Integer, CompletableFuture<Result>> answers = new HashMap<>();
    private long shardsSeen;
    private long workersSeen;

    ShardScan(ShardClient client) {
        this.client = client;
        this.unread = new LinkedHashSet<>(client.keys());
    }

    Stream<WorkerSnapshot> read(int key) {
        CompletableFuture<Result> answer = takeAnswer(key);
        // After a failure, pages() retries, and reports the cause
        Result first =
                answer == null ? null : answer.exceptionally(failure -> null).join();
        if (first != null) {
            count(first);
        }
        return first != null && first.matching() <= SMALL
                ? first.workers()
                : client.pages(key).flatMap(List::stream);
    }

    /** Sends the next batch if it is needed. Returns null once the shards have turned out to be large. */
    private synchronized @Nullable CompletableFuture<Result> takeAnswer(int key) {
        if (unread.remove(key) && workersSeen <= SMALL * shardsSeen) {
            // Names spread evenly, so the shards seen so far predict the size of the others
            long size = Math.max(FIRST_BATCH, READ_AHEAD * shardsSeen / (workersSeen + 1));
            List<Integer> batch =
                    Stream.concat(Stream.of(key), unread.stream()).limit(size).toList();
            batch.forEach(unread::remove);
            BatchScope.run(() -> batch.forEach(each -> answers.put(each, client.queryOnce(each, FIRST_WORKERS))));
        }
        return answers.remove(key);
    }

    private synchronized void count(Result shard) {
        shardsSeen++;
        workersSeen += shard.matching();
    }
}
