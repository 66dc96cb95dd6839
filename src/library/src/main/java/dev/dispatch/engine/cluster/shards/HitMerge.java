package dev.dispatch.engine.cluster.shards;

import dev.dispatch.engine.shard.query.Hit;
import dev.dispatch.engine.shard.query.Search;
import dev.dispatch.engine.shard.query.Search.Detail;
import dev.dispatch.engine.shard.query.Search.Result;
import dev.dispatch.engine.shard.query.Selection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Merges the sorted hits of shards. Each shard is asked only for its likely share of the needed hits, and again if that
 * is too few. Not thread-safe.
 */
final class HitMerge {
    private final BiFunction<Set<Integer>, Search, Map<Integer, Result>> shards;
    private final Search search;
    private final PriorityQueue<Cursor> cursors = new PriorityQueue<>(this::compare);
    private long matching;
    private @Nullable Hit last;

    HitMerge(
            BiFunction<Set<Integer>, Search, Map<Integer, Result>> shards,
            Set<Integer> keys,
            Search search,
            long needed) {
        this.shards = shards;
        this.search = search;
        this.last = search.after();
        // Names are hashed to shards: the share of one shard in ten thousand exceeds the mean by four deviations
        double mean = (double) needed / keys.size();
        int share = (int) Math.ceil(mean + 4 * Math.sqrt(mean) + 2);
        shards.apply(keys, search.taking(share, Detail.SHORT_KEY)).forEach((key, result) -> {
            matching += result.matching();
            advance(new Cursor(key, result));
        });
    }

    /** The number of selected workers in all shards. */
    long matching() {
        return matching;
    }

    /** The next names; fewer at the end. */
    List<String> next(long count) {
        List<String> names = new ArrayList<>();
        while (names.size() < count && !cursors.isEmpty()) {
            Cursor first = cursors.remove();
            last = first.hits.remove();
            names.add(last.name());
            first.taken.add(last.name());
            first.wholeHead = null;
            advance(first);
        }
        return names;
    }

    /** The hit before the next one; null at the start of the order. */
    @Nullable
    Hit last() {
        return last;
    }

    /** The next hit; null at the end. */
    @Nullable
    Hit peek() {
        return cursors.isEmpty() ? null : cursors.element().head();
    }

    private void advance(Cursor cursor) {
        while (cursor.hits.isEmpty()
                && cursor.result.hits().size() < cursor.result.matching() - cursor.result.skipped()) {
            cursor.result = cursor.ask(search.taking(4 * cursor.result.hits().size(), Detail.SHORT_KEY));
            cursor.result.hits().stream()
                    .filter(hit -> !cursor.taken.contains(hit.name()))
                    .forEach(cursor.hits::add);
        }
        if (!cursor.hits.isEmpty()) {
            cursors.add(cursor);
        }
    }

    private int compare(Cursor one, Cursor other) {
        return one.head().needsWholeKey(other.head())
                ? search.order().compare(one.wholeHead(), other.wholeHead())
                : search.order().compare(one.head(), other.head());
    }

    /** The hits of one shard. It keeps at most one long text at a time. */
    private final class Cursor {
        final int key;
        final Queue<Hit> hits;
        final Set<String> taken = new HashSet<>();
        Result result;

        @Nullable
        Hit wholeHead;

        Cursor(int key, Result result) {
            this.key = key;
            this.result = result;
            this.hits = new ArrayDeque<>(result.hits());
        }

        Hit head() {
            return hits.element();
        }

        Hit wholeHead() {
            if (wholeHead == null) {
                Search one = new Search(Selection.of(head().name()), search.order()).taking(1, Detail.WHOLE_KEY);
                wholeHead = ask(one).hits().stream().findAny().orElse(head());
            }
            return wholeHead;
        }

        Result ask(Search question) {
            return shards.apply(Set.of(key), question).getOrDefault(key, Result.NONE);
        }
    }
}
