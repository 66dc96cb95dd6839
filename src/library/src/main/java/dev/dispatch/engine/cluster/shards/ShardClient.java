package dev.dispatch.engine.cluster.shards;

import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Order;
import dev.dispatch.engine.shard.query.Search.Result;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.WorkerLookupResult;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.worker.InsufficientMemoryException;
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
 * Changes and queries the shards of one kind, either in the cluster or in a unit test. Methods block until they have
 * the answer, unless they return a future.
 */
public interface ShardClient {
    int PAGE_SIZE = 1_000;

    Set<Integer> keys();

    /** The key of the shard of a name. */
    int key(String name);

    /** Throws an {@link InsufficientMemoryException} unless so many more bytes fit into the heaps. */
    default void reserve(long bytes) {}

    /** Keeps reserved bytes from other callers while they are not sent yet. A negative number releases them. */
    default void hold(long bytes) {}

    /** Throws if this instance accepts no calls, such as after its stop. */
    default void requireOpen() {}

    /** Executes one command for each shard, and returns the answers. All changes call this method. */
    <A> List<A> execute(Map<Integer, ? extends ShardCommand<A>> commands);

    /** Returns the sum of the answers. */
    default int change(Map<Integer, ? extends ShardCommand<Integer>> commands) {
        return execute(commands).stream().mapToInt(Integer::intValue).sum();
    }

    /** Shards that do not exist yet have no answer. */
    <R> Map<Integer, R> query(Set<Integer> keys, ShardQuery<R> query);

    /**
     * Asks one shard for workers. In a cluster, it does not block, and fails where {@link #query} would wait or retry.
     */
    default CompletableFuture<Result> queryOnce(int key, ShardQuery<Result> query) {
        return CompletableFuture.completedFuture(query(Set.of(key), query).getOrDefault(key, Result.NONE));
    }

    /** The name of the instance that owns a shard, as far as this instance knows. */
    String ownerName(int key);

    default String instanceOf(String name) {
        return ownerName(key(name));
    }

    /** Looks up the living worker of exactly this name. */
    default WorkerLookupResult lookUp(String name) {
        int key = key(name);
        return query(Set.of(key), new ShardQuery.FindWorker(name)).getOrDefault(key, WorkerLookupResult.UNKNOWN);
    }

    /** Asks those of some shards that may have selected workers. */
    default <R> Map<Integer, R> query(
            Set<Integer> keys, Selection selection, Function<Selection, ShardQuery<R>> query) {
        Map<Integer, Selection> parts = split(selection);
        parts.keySet().retainAll(keys);
        if (selection.names().list().size() <= NameFilter.SHORT_LIST) {
            return parts.isEmpty() ? Map.of() : query(parts.keySet(), query.apply(selection));
        }
        // Each shard gets all names of a query, so a long list goes to one shard after the other
        Map<Integer, R> answers = new HashMap<>();
        parts.forEach((key, part) -> answers.putAll(query(Set.of(key), query.apply(part))));
        return answers;
    }

    /** Removes the selected workers, and returns how many. A repeated command changes nothing and returns the same. */
    default int terminate(UUID command, Selection selection) {
        return change(selection, part -> new WorkerCommand.Terminate(command, part));
    }

    /** Sends a command to the shard of exactly this name, and returns the answer. */
    default <A> A change(String name, ShardCommand<A> command) {
        return execute(Map.of(key(name), command)).getFirst();
    }

    /** Sends each shard a command for its part of a selection, and returns the sum of the answers. */
    default int change(Selection selection, Function<Selection, ShardCommand<Integer>> command) {
        Map<Integer, ShardCommand<Integer>> commands = new HashMap<>();
        split(selection).forEach((key, part) -> commands.put(key, command.apply(part)));
        return change(commands);
    }

    /** The part of a selection for each shard that may have some of its workers. */
    private Map<Integer, Selection> split(Selection selection) {
        Map<Integer, Selection> parts = new HashMap<>();
        NameFilter names = selection.names();
        if (names.isListed()) {
            names.list().stream()
                    .collect(Collectors.groupingBy(this::key))
                    .forEach((key, some) -> parts.put(key, selection.with(names.among(some))));
        } else {
            keys().forEach(key -> parts.put(key, selection));
        }
        return parts;
    }

    /** All workers, read lazily. */
    default Stream<WorkerSnapshot> workers() {
        return keys().stream().flatMap(new ShardScan(this)::read);
    }

    /**
     * The workers of a shard, read page by page in the order of their names. Lists the names first, so it returns no
     * worker twice, and each one that lives throughout.
     */
    default Stream<List<WorkerSnapshot>> pages(int key) {
        ShardQuery.Names all = query(
                        Set.of(key), new ShardQuery.FindNames(Selection.ALL, ShardQuery.FindNames.Which.LIVING))
                .get(key);
        List<String> names = all == null
                ? List.of()
                : all.names().stream().sorted(Order.TEXTS).toList();
        return IntStream.iterate(0, from -> from < names.size(), from -> from + PAGE_SIZE)
                .mapToObj(from -> names.subList(from, Math.min(from + PAGE_SIZE, names.size())))
                .flatMap(page -> query(Set.of(key), new ShardQuery.FindWorkers(page)).values().stream())
                .map(found -> found.workers().toList());
    }
}
