package dev.dispatch.engine.cluster;

import dev.dispatch.engine.cluster.protocol.RosterCommand;
import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.model.roster.Slice;
import dev.dispatch.engine.model.roster.WorkerLookupResult;
import dev.dispatch.engine.model.roster.WorkerOrder;
import dev.dispatch.engine.model.roster.WorkerSearch;
import dev.dispatch.engine.model.roster.WorkerSelection;
import dev.dispatch.engine.model.roster.WorkerSnapshot;
import dev.dispatch.worker.InsufficientMemoryException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Changes and queries the rosters of one kind, either in the cluster or in a unit test. Methods block until they have
 * the answer, unless they return a future.
 */
public interface RosterClient {
    int PAGE_SIZE = 1_000;
    Slice NO_WORKERS = new Slice(0, 0, List.of());

    Set<Integer> keys();

    /** The key of the roster of a name. */
    int key(String name);

    /** Throws an {@link InsufficientMemoryException} unless so many more bytes fit into the heaps. */
    default void reserve(long bytes) {}

    /** Keeps reserved bytes from other callers while they are not sent yet. A negative number releases them. */
    default void hold(long bytes) {}

    /** Throws if this instance accepts no calls, such as after its stop. */
    default void requireOpen() {}

    /** Executes one command for each roster, and returns the sum of the answers. All other changes call this method. */
    int change(Map<Integer, ? extends RosterCommand<Integer>> commands);

    /** Rosters that do not exist yet have no answer. */
    <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query);

    /**
     * Asks one roster for workers. In a cluster, it does not block, and fails where {@link #query} would wait or retry.
     */
    default CompletableFuture<Slice> queryOnce(int key, RosterQuery<Slice> query) {
        return CompletableFuture.completedFuture(query(Set.of(key), query).getOrDefault(key, NO_WORKERS));
    }

    LocatedWorker locate(WorkerSnapshot worker);

    /** Looks up the living worker of exactly this name. */
    default WorkerLookupResult lookUp(String name) {
        int key = key(name);
        return query(Set.of(key), new RosterQuery.FindWorker(name)).getOrDefault(key, WorkerLookupResult.UNKNOWN);
    }

    default WorkerSelection.Count count(WorkerSelection selection) {
        Map<Integer, WorkerSelection> parts = byKey(selection);
        // Each roster gets all names of a query, so a long list goes to one roster after the other
        Stream<Map<Integer, WorkerSelection.Count>> counts = selection.names().size() <= PAGE_SIZE
                ? Stream.of(query(parts.keySet(), new RosterQuery.CountSelection(selection)))
                : parts.entrySet().stream()
                        .map(part -> query(Set.of(part.getKey()), new RosterQuery.CountSelection(part.getValue())));
        return counts.flatMap(each -> each.values().stream())
                .reduce(WorkerSelection.Count.NONE, WorkerSelection.Count::plus);
    }

    /** Removes the selected workers, and returns how many. A repeated command changes nothing and returns the same. */
    default int terminate(UUID command, WorkerSelection selection, long now) {
        return change(selection, part -> new RosterCommand.Terminate(command, part, now));
    }

    /** Sends a command to the roster of exactly this name, and returns the answer. */
    default int change(String name, RosterCommand<Integer> command) {
        return change(Map.of(key(name), command));
    }

    /** Sends each roster a command for its part of a selection, and returns the sum of the answers. */
    default int change(WorkerSelection selection, Function<WorkerSelection, RosterCommand<Integer>> command) {
        Map<Integer, RosterCommand<Integer>> commands = new HashMap<>();
        resolve(selection).forEach((key, part) -> commands.put(key, command.apply(part)));
        return change(commands);
    }

    /**
     * Splits a selection into one part for each roster. A search with letters beyond ASCII is first resolved to names
     * at the owners. Members may run JDKs with different Unicode versions, so a backup could otherwise match other
     * workers than its owner.
     */
    default Map<Integer, WorkerSelection> resolve(WorkerSelection selection) {
        Map<Integer, WorkerSelection> parts = byKey(selection);
        String search = selection.search();
        if (search != null && !StandardCharsets.US_ASCII.newEncoder().canEncode(search)) {
            WorkerSelection none = new WorkerSelection(List.of(), null, selection.enlistedUntil(), selection.filter());
            parts.replaceAll((key, part) -> none); // such a roster may have executed the command before
            WorkerSearch query = new WorkerSearch(search, WorkerOrder.NAME, false, null);
            query(keys(), new RosterQuery.SelectWorkers(query, Integer.MAX_VALUE))
                    .forEach((key, found) -> parts.put(
                            key,
                            none.withNames(found.workers().stream()
                                    .map(WorkerSnapshot::name)
                                    .toList())));
        }
        return parts;
    }

    /** The part of a selection for each roster that may have some of its workers. */
    private Map<Integer, WorkerSelection> byKey(WorkerSelection selection) {
        Map<Integer, WorkerSelection> parts = new HashMap<>();
        if (selection.search() != null) {
            keys().forEach(key -> parts.put(key, selection));
        } else {
            selection.names().stream()
                    .collect(Collectors.groupingBy(this::key))
                    .forEach((key, names) -> parts.put(key, selection.withNames(names)));
        }
        return parts;
    }

    /** All workers, read lazily. */
    default Stream<WorkerSnapshot> workers() {
        return keys().stream().flatMap(new RosterScan(this)::read);
    }

    /**
     * The workers of a roster, read page by page in the order of their names. Lists the names first, so it returns no
     * worker twice, and each one that lives throughout.
     */
    default Stream<List<WorkerSnapshot>> pages(int key) {
        RosterQuery.Names all = query(Set.of(key), new RosterQuery.ListNames()).get(key);
        List<String> names = all == null
                ? List.of()
                : all.names().stream().sorted(WorkerOrder.BY_NAME).toList();
        return IntStream.iterate(0, from -> from < names.size(), from -> from + PAGE_SIZE)
                .mapToObj(from -> names.subList(from, Math.min(from + PAGE_SIZE, names.size())))
                .flatMap(page -> query(Set.of(key), new RosterQuery.FindWorkers(page)).values().stream())
                .map(Slice::workers);
    }
}
