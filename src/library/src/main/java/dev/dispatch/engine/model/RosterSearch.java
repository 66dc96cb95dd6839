package dev.dispatch.engine.model;

import dev.dispatch.engine.model.roster.FieldValue;
import dev.dispatch.engine.model.roster.NameIndex;
import dev.dispatch.engine.model.roster.Slice;
import dev.dispatch.engine.model.roster.WorkerOrder;
import dev.dispatch.engine.model.roster.WorkerSearch;
import dev.dispatch.engine.model.roster.WorkerSnapshot;
import dev.dispatch.engine.model.value.WorkerEntry;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of a query over a roster: picks and counts matching workers. */
final class RosterSearch {
    /** Samples use every tenth slot: sorting all would delay due turns by 20 ms in a roster of 20,000 workers. */
    private static final int SAMPLED = 10;

    private record Found(long rank, FieldValue value, String name, int slot) {}

    private final EntryColumns workers;
    private final WorkerSearch query;
    private final IntToLongFunction ranks;

    /** 1 in an order by failures, -1 in an order by health, and else 0. Both orders also count failed messages. */
    private final int failureSign;

    private final @Nullable Found after;
    private final Comparator<Found> order = this::compare;
    private int matching;
    private int skipped;

    RosterSearch(EntryColumns workers, WorkerSearch query) {
        this.workers = workers;
        this.query = query;
        this.failureSign = switch (query.order().field()) {
            case "failures" -> 1;
            case "health" -> -1;
            default -> 0;
        };
        this.ranks = failureSign == 0
                ? workers.ranks(query.order())
                : slot -> (long) failureSign * PresentFailure.attempts(workers, slot);
        WorkerSnapshot last = query.after();
        this.after = last == null
                ? null
                : new Found(
                        query.order().rank(WorkerEntry.SORT_KEYS, last),
                        query.order().value(last::state),
                        last.name(),
                        NameIndex.ABSENT);
    }

    /** The first workers in the order of the query. Uses memory for {@code limit} of them only. */
    Slice first(int limit) {
        PriorityQueue<Found> first = new PriorityQueue<>(order.reversed());
        selected(1).forEach(slot -> {
            if (first.size() < limit) {
                first.add(found(slot));
            } else if (limit > 0 && compare(found(slot), first.element()) < 0) {
                first.remove();
                first.add(found(slot));
            }
        });
        return slice(first.stream().sorted(order));
    }

    /**
     * About every {@code step}-th worker in the order of the query; the step is a multiple of ten. Counts only a part
     * of the workers.
     */
    Slice sample(int step) {
        List<Found> some = selected(SAMPLED).mapToObj(this::found).sorted(order).toList();
        int interval = step / SAMPLED;
        return slice(IntStream.iterate(interval - 1, place -> place < some.size(), place -> place + interval)
                .mapToObj(some::get));
    }

    private Slice slice(Stream<Found> found) {
        return new Slice(
                matching, skipped, found.map(each -> snapshot(each.slot())).toList());
    }

    private WorkerSnapshot snapshot(int slot) {
        return failureSign == 0 ? workers.asStored(slot) : PresentFailure.forRanking(workers, slot);
    }

    private IntStream selected(int interval) {
        IntPredicate matcher = workers.matcher(query);
        int slots = (workers.size() + interval - 1) / interval;
        return IntStream.range(0, slots).map(place -> place * interval).filter(slot -> {
            if (!matcher.test(slot)) {
                return false;
            }
            matching++;
            if (after != null && compare(found(slot), after) <= 0) {
                skipped++;
                return false;
            }
            return true;
        });
    }

    private Found found(int slot) {
        FieldValue value = query.order().value(() -> workers.entry(slot));
        return new Found(ranks.applyAsLong(slot), value, workers.name[slot], slot);
    }

    /** Compares two workers in the order of the query. */
    private int compare(Found one, Found other) {
        int ascending = Long.compare(one.rank(), other.rank());
        if (ascending == 0 && query.order().inState() != null) {
            ascending = one.value().compareTo(other.value());
        }
        if (ascending == 0) {
            ascending = WorkerOrder.BY_NAME.compare(one.name(), other.name());
        }
        return query.descending() ? -ascending : ascending;
    }
}
