package dev.dispatch.engine.cluster;

import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.member.transport.BatchScope;
import dev.dispatch.engine.model.query.Search;
import dev.dispatch.engine.model.query.Search.Result;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads each roster of a kind once. Reads small rosters in batches, because their pages would take two round trips
 * each. Thread-safe.
 */
final class RosterScan {
    /** A roster with more workers is read by pages. */
    private static final int SMALL = 4;

    /** The number of rosters in the first batch. */
    private static final int FIRST_BATCH = 4;

    /** A later batch aims at so many workers. Their states take heap and grow stale until they are consumed. */
    private static final int READ_AHEAD = 32;

    private static final RosterQuery<Result> FIRST_WORKERS = new RosterQuery.FindHits(Search.forFirstWorkers(SMALL));

    private final RosterClient client;
    private final Set<Integer> unread;
    private final Map<Integer, CompletableFuture<Result>> answers = new HashMap<>();
    private long rostersSeen;
    private long workersSeen;

    RosterScan(RosterClient client) {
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

    /** Sends the next batch if it is needed. Returns null once the rosters have turned out to be large. */
    private synchronized @Nullable CompletableFuture<Result> takeAnswer(int key) {
        if (unread.remove(key) && workersSeen <= SMALL * rostersSeen) {
            // Names spread evenly, so the rosters seen so far predict the size of the others
            long size = Math.max(FIRST_BATCH, READ_AHEAD * rostersSeen / (workersSeen + 1));
            List<Integer> batch =
                    Stream.concat(Stream.of(key), unread.stream()).limit(size).toList();
            batch.forEach(unread::remove);
            BatchScope.run(() -> batch.forEach(each -> answers.put(each, client.queryOnce(each, FIRST_WORKERS))));
        }
        return answers.remove(key);
    }

    private synchronized void count(Result roster) {
        rostersSeen++;
        workersSeen += roster.matching();
    }
}
