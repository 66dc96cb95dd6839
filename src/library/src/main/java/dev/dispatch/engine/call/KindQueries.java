package dev.dispatch.engine.call;

import dev.dispatch.engine.cluster.PageRequest;
import dev.dispatch.engine.cluster.SnapshotPage;
import dev.dispatch.engine.cluster.WorkerPager;
import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.model.roster.WorkerOrder;
import dev.dispatch.engine.model.roster.WorkerSearch;
import dev.dispatch.engine.model.roster.WorkerSearch.Filter;
import dev.dispatch.engine.model.roster.WorkerSelection;
import dev.dispatch.engine.model.value.Criteria;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.worker.WorkerQuery;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates a {@link WorkerQuery} for the rosters of one kind, and runs it there. Thread-safe. */
final class KindQueries {

    private static final VarHandle CRITERIA = criteriaOfQuery();

    /** The console uses it too. */
    final WorkerPager pager;

    private final KindConnection<?> rosters;
    private final InstantSource clock;

    KindQueries(KindConnection<?> rosters, InstantSource clock) {
        this.rosters = rosters;
        this.clock = clock;
        this.pager = new WorkerPager(rosters, WorkerEntry.SORT_KEYS);
    }

    SnapshotPage page(WorkerQuery query, int number, int size) {
        PageRequest.checkBounds(number, size);
        Criteria criteria = criteriaOf(query);
        WorkerOrder order = criteria.orderField() == null
                ? criteria.order()
                : WorkerOrder.of(fields().forOrder(criteria.orderField()));
        return pager.page(
                new WorkerSearch(criteria.namePart(), order, criteria.isDescending(), null, filter(criteria)),
                number,
                size);
    }

    long count(WorkerQuery query) {
        Criteria criteria = criteriaOf(query);
        return pager.count(new WorkerSearch(criteria.namePart(), WorkerOrder.NAME, false, null, filter(criteria)));
    }

    Map<String, Long> countByInstance() {
        // Only the sizes matter, so the sweep names no real instance
        return rosters.query(rosters.keys(), new RosterQuery.Sweep(new UUID(0, 0))).entrySet().stream()
                .filter(roster -> roster.getValue().workers() > 0)
                .collect(Collectors.toUnmodifiableMap(
                        roster -> rosters.ownerName(roster.getKey()),
                        roster -> (long) roster.getValue().workers(),
                        Long::sum));
    }

    long terminate(WorkerQuery query) {
        Criteria criteria = criteriaOf(query);
        Filter filter = filter(criteria);
        WorkerSelection all = new WorkerSelection(List.of(), criteria.namePart(), Long.MAX_VALUE, filter);
        boolean readsStates = filter != null && filter.readsStates();
        return rosters.terminate(UUID.randomUUID(), readsStates ? pager.presentMatches(all) : all, clock.millis());
    }

    /** Null if only the names decide. */
    private @Nullable Filter filter(Criteria criteria) {
        if (!criteria.hasFilter()) {
            return null;
        }
        return new Filter(
                criteria.condition(),
                0,
                clock.millis(),
                "",
                criteria.fields().stream()
                        .map(each -> fields().match(each.field(), each.value()))
                        .toList(),
                criteria.enlistedBefore());
    }

    private StateFields fields() {
        return new StateFields(rosters.kind().codec());
    }

    private static Criteria criteriaOf(WorkerQuery query) {
        return (Criteria) CRITERIA.get(Objects.requireNonNull(query, "The query is null"));
    }

    private static VarHandle criteriaOfQuery() {
        try {
            return MethodHandles.privateLookupIn(WorkerQuery.class, MethodHandles.lookup())
                    .findVarHandle(WorkerQuery.class, "criteria", Criteria.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("WorkerQuery has no criteria", e);
        }
    }
}
