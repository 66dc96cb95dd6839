package dev.dispatch.worker;

import dev.dispatch.registry.InsufficientMemoryException;
import dev.dispatch.registry.LocatedWorker;
import dev.dispatch.registry.protocol.RosterCommand;
import dev.dispatch.registry.protocol.RosterQuery;
import dev.dispatch.roster.Roster;
import dev.dispatch.roster.WorkerOrder;
import dev.dispatch.roster.WorkerQuery;
import dev.dispatch.roster.WorkerSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The rosters of a kind: those of the cluster, or that of a unit test. */
interface RosterAccess {
    int PAGE_SIZE = 1_000;

    Set<Integer> keys();

    /** The key of the roster of a name. */
    int key(String name);

    /** Throws an {@link InsufficientMemoryException} unless so many more bytes fit into the heaps. */
    default void reserve(long bytes) {}

    <R> Map<Integer, R> execute(Map<Integer, ? extends RosterCommand<R>> commands);

    /** Rosters that do not exist yet have no answer. */
    <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query);

    LocatedWorker locate(WorkerSnapshot worker);

    /** All workers of a roster, read page by page. */
    default Stream<List<WorkerSnapshot>> pages(int key) {
        WorkerQuery all = new WorkerQuery("", WorkerOrder.NAME, false, null);
        return Stream.iterate(
                page(key, all),
                page -> !page.isEmpty(),
                page -> page.size() < PAGE_SIZE ? List.of() : page(key, all.startingAfter(page.get(page.size() - 1))));
    }

    private List<WorkerSnapshot> page(int key, WorkerQuery query) {
        Roster.Slice page = query(Set.of(key), new RosterQuery.SelectWorkers(query, PAGE_SIZE))
                .get(key);
        return page == null ? List.of() : page.workers();
    }
}
