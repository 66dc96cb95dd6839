package dev.dispatch.engine.shard.query;

import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks a shard to count the selected workers, and for the first ones in an order.
 *
 * @param after excludes this hit and all before it. It may come from another shard
 */
public record Search(
        Selection selection, Order order, @Nullable Hit after, int limit, Detail detail) {
    /** What the hits have besides their names. */
    public enum Detail {
        /** The key, with only the start of a long text. */
        SHORT_KEY,
        /** A short key for about each {@value Search#SAMPLE_STEP}th worker. Only a part of the workers is counted. */
        SAMPLE,
        WHOLE_KEY,
        WORKER
    }

    public static final int SAMPLE_STEP = 100;

    /**
     * The answer of a shard.
     *
     * @param skipped how many of the matching workers do not come {@linkplain Search#after after the start}
     */
    public record Result(int matching, int skipped, List<Hit> hits) {
        public static final Result NONE = new Result(0, 0, List.of());

        /** For an answer that needs no order. */
        public static Result of(List<WorkerSnapshot> workers) {
            return new Result(
                    workers.size(),
                    0,
                    workers.stream()
                            .map(each -> new Hit(each.name(), 0, FieldValue.NULL, each))
                            .toList());
        }

        /** The search must have asked for the workers. */
        public Stream<WorkerSnapshot> workers() {
            return hits.stream().map(hit -> Objects.requireNonNull(hit.worker()));
        }
    }

    /** Only counts. */
    public Search(Selection selection, Order order) {
        this(selection, order, null, 0, Detail.SHORT_KEY);
    }

    public static Search forFirstWorkers(int limit) {
        return new Search(Selection.ALL, Order.BY_NAME).taking(limit, Detail.WORKER);
    }

    public Search taking(int most, Detail wanted) {
        return new Search(selection, order, after, most, wanted);
    }

    public Search startingAfter(@Nullable Hit hit) {
        return new Search(selection, order, hit, limit, detail);
    }

    public Search among(Selection others) {
        return new Search(others, order, after, limit, detail);
    }

    public boolean readsStates() {
        return order.field() != null || selection.readsStates();
    }
}
