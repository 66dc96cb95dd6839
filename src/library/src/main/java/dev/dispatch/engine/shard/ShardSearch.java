package dev.dispatch.engine.shard;

import dev.dispatch.engine.shard.memory.NameIndex;
import dev.dispatch.engine.shard.query.FieldValue;
import dev.dispatch.engine.shard.query.Hit;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Order;
import dev.dispatch.engine.shard.query.Search;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.query.StateField;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Evaluates a {@link Selection} for the living workers of a shard. Each query and each command finds them here. */
final class ShardSearch {
    /** Samples use every tenth slot: sorting all would delay due turns by 20 ms in a shard of 20,000 workers. */
    private static final int SAMPLED = 10;

    private final EntryColumns workers;
    private final Selection selection;

    ShardSearch(EntryColumns workers, Selection selection) {
        this.workers = workers;
        this.selection = selection;
    }

    /**
     * The selected slots, highest first: removing a slot moves the last worker into it, and that worker is not
     * selected.
     */
    List<Integer> slots() {
        return selected(1).boxed().sorted(Comparator.reverseOrder()).toList();
    }

    Stream<String> names() {
        return selected(1).mapToObj(slot -> workers.name[slot]);
    }

    Search.Result run(Search search) {
        Order order = search.order();
        Hit after = search.after();
        boolean isSample = search.detail() == Search.Detail.SAMPLE;
        PriorityQueue<Hit> first = new PriorityQueue<>(order.reversed());
        int[] slots = selected(isSample ? SAMPLED : 1).toArray();
        if (search.limit() == 0 && after == null) {
            return new Search.Result(slots.length, 0, List.of());
        }
        int skipped = 0;
        for (int slot : slots) {
            Hit hit = hit(slot, order);
            if (after != null && order.compare(hit, after) <= 0) {
                skipped++;
            } else if (first.size() < search.limit()) {
                first.add(hit);
            } else if (!first.isEmpty() && order.compare(hit, first.element()) < 0) {
                first.remove();
                first.add(hit);
            }
        }
        List<Hit> sorted = first.stream().sorted(order).toList();
        int step = isSample ? Search.SAMPLE_STEP / SAMPLED : 1;
        List<Hit> hits = IntStream.rangeClosed(1, sorted.size() / step)
                .mapToObj(place -> withDetail(sorted.get(place * step - 1), search.detail()))
                .toList();
        return new Search.Result(slots.length, skipped, hits);
    }

    private Hit withDetail(Hit hit, Search.Detail detail) {
        return switch (detail) {
            case SHORT_KEY, SAMPLE -> hit.withShortKey();
            case WHOLE_KEY -> hit;
            case WORKER ->
                new Hit(
                        hit.name(),
                        hit.rank(),
                        hit.value(),
                        PresentFailure.describe(workers, workers.find(hit.name())));
        };
    }

    private IntStream selected(int interval) {
        NameFilter names = selection.names();
        Predicate<String> name = names.matcher();
        Predicate<byte[]> state = selection.stateMatcher();
        boolean readsStates = selection.readsStates();
        IntStream candidates = names.isListed()
                ? names.list().stream()
                        .mapToInt(workers::find)
                        .filter(slot -> slot != NameIndex.ABSENT && slot % interval == 0)
                : IntStream.range(0, Math.ceilDiv(workers.size(), interval)).map(place -> place * interval);
        return candidates.filter(slot -> workers.enlistedAt[slot] <= selection.enlistedUntil()
                && isInCondition(slot)
                && name.test(workers.name[slot])
                && (!readsStates || state.test(workers.entry(slot).state())));
    }

    private boolean isInCondition(int slot) {
        return switch (selection.condition()) {
            case ANY -> true;
            case OVERDUE -> workers.isOverdue(slot, selection.now());
            case RUNNING -> has(slot, entry -> entry.attempt() != null);
            case PAUSED -> has(slot, WorkerEntry::paused);
            case GAVE_UP -> has(slot, WorkerEntry::hasGivenUp);
            case HAS_MESSAGES -> workers.firstMessage(slot) != null;
            case UNSCHEDULED -> workers.nextTurnAt[slot] == Deadline.NEVER;
            case FAILING -> PresentFailure.hasCause(workers, slot, selection.cause());
            case ENDED -> false;
        };
    }

    /** For what no packed worker has. */
    private boolean has(int slot, Predicate<WorkerEntry> property) {
        WorkerEntry entry = workers.entryIfUnpacked(slot);
        return entry != null && property.test(entry);
    }

    private Hit hit(int slot, Order order) {
        long rank = switch (order.key()) {
            case NAME, INSTANCE, FIELD -> 0;
            case TURNS -> workers.turns[slot];
            case NEXT_TURN -> workers.nextTurnAt[slot];
            case ENLISTMENT -> workers.enlistedAt[slot];
            case FAILURES -> PresentFailure.attempts(workers, slot);
            case HEALTH -> -PresentFailure.attempts(workers, slot);
            case PAUSED -> has(slot, WorkerEntry::paused) ? 1 : 0;
        };
        StateField field = order.field();
        FieldValue value = field == null
                ? FieldValue.NULL
                : field.valueIn(workers.entry(slot).state());
        return new Hit(workers.name[slot], rank, value, null);
    }
}
