package dev.dispatch.engine.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.model.roster.Slice;
import dev.dispatch.engine.model.roster.SortKeys;
import dev.dispatch.engine.model.roster.WorkerOrder;
import dev.dispatch.engine.model.roster.WorkerSearch;
import dev.dispatch.engine.model.roster.WorkerSelection;
import dev.dispatch.engine.model.roster.WorkerSnapshot;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges the sorted answers of rosters into pages. Sending workers costs more than searching them, so each roster is
 * asked only for its likely share of the page, and again if that is too few. For a deep page, samples of the rosters
 * first tell where to start.
 *
 * @param deepPages has one permit, which returns after a pause: deep pages must leave processor time for turns
 */
public record WorkerPager(RosterClient client, SortKeys<?> sortKeys, Semaphore deepPages) {
    private record Part(List<LocatedWorker> workers, long matching) {}

    private static final int SAMPLE_STEP = 100;
    private static final int DEEP = 1_000;
    private static final int PAUSE_FACTOR = 3;
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);
    private static final Duration MAX_ROSTER_PAUSE = Duration.ofMillis(25);
    private static final Duration QUICK_BATCH = Duration.ofMillis(2);
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    /** More would occupy the threads that refresh the pages of all viewers. */
    private static final int MAX_WAITING = 2;

    public WorkerPager(RosterClient client, SortKeys<?> sortKeys) {
        this(client, sortKeys, new Semaphore(1, true));
    }

    /** Throws {@link WorkersUnavailableException} if too many others wait for deep pages. */
    public SnapshotPage page(WorkerSearch query, int number, int size) {
        long offset = (long) number * size;
        if (offset < DEEP) {
            return page(query, offset, number, size);
        }
        try {
            if (deepPages.getQueueLength() >= MAX_WAITING || !deepPages.tryAcquire(MAX_WAIT.toMillis(), MILLISECONDS)) {
                throw new WorkersUnavailableException(
                        "Other pages far from the beginning are being searched; retry, or search for a part of the name",
                        null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Rosters.leaving(e);
        }
        long start = System.nanoTime();
        try {
            return page(query, offset, number, size);
        } finally {
            long pause = Math.min(PAUSE_FACTOR * (System.nanoTime() - start), MAX_PAUSE.toNanos());
            // Not in the common pool, whose only thread the application may block
            CompletableFuture.delayedExecutor(pause, NANOSECONDS, Runnable::run).execute(deepPages::release);
        }
    }

    private SnapshotPage page(WorkerSearch query, long offset, int number, int size) {
        Part part = query.order().equals(WorkerOrder.INSTANCE)
                ? partByCenter(query, offset, size)
                : part(client.keys(), query, offset, size);
        return new SnapshotPage(part.workers(), number, size, part.matching());
    }

    /** Sorts by instance, and by name within an instance. */
    private Part partByCenter(WorkerSearch query, long offset, int size) {
        Comparator<String> order = query.descending() ? Comparator.reverseOrder() : Comparator.naturalOrder();
        Map<String, Map<Integer, Slice>> slicesByCity = new TreeMap<>(order);
        ask(client.keys(), query, new RosterQuery.SelectWorkers(query, 1))
                .forEach((key, slice) -> slice.workers()
                        .forEach(first -> slicesByCity
                                .computeIfAbsent(client.locate(first).instance(), instance -> new HashMap<>())
                                .put(key, slice)));
        List<LocatedWorker> workers = new ArrayList<>();
        long before = 0;
        for (Map<Integer, Slice> slices : slicesByCity.values()) {
            long matching = sum(slices.values(), Slice::matching);
            int missing = size - workers.size();
            if (before + matching > offset && missing > 0) {
                workers.addAll(part(slices.keySet(), query, Math.max(0, offset - before), missing)
                        .workers());
            }
            before += matching;
        }
        return new Part(workers, before);
    }

    private Part part(Set<Integer> keys, WorkerSearch query, long offset, int size) {
        // half a step in each roster, and two standard deviations of the sampled part
        int margin = (int) (keys.size() / 2.0 + 2 * Math.sqrt(10.0 * offset) / SAMPLE_STEP);
        int last = (int) (offset / SAMPLE_STEP) - 1 - margin;
        if (last < 0) {
            return gather(keys, query, offset, size);
        }
        List<WorkerSnapshot> samples =
                ask(keys, query, new RosterQuery.SampleWorkers(query, SAMPLE_STEP)).values().stream()
                        .flatMap(sample -> sample.workers().stream())
                        .sorted(order(query))
                        .toList();
        for (last = Math.min(last, samples.size() - 1); last >= 0; last -= margin) {
            WorkerSearch rest = query.startingAfter(samples.get(last));
            long skipped =
                    sum(ask(keys, rest, new RosterQuery.SelectWorkers(rest, 0)).values(), Slice::skipped);
            if (skipped <= offset) {
                return gather(keys, rest, offset - skipped, size);
            }
        }
        return gather(keys, query, offset, size);
    }

    private Part gather(Set<Integer> keys, WorkerSearch query, long offset, int size) {
        long needed = offset + size;
        Map<Integer, Slice> slices = new HashMap<>();
        Set<Integer> incomplete = keys;
        for (int limit = likelyShare(needed, keys.size()); !incomplete.isEmpty(); limit *= 4) {
            slices.putAll(ask(incomplete, query, new RosterQuery.SelectWorkers(query, limit)));
            incomplete = incomplete(slices, query, needed);
        }
        List<LocatedWorker> workers = sorted(slices, query)
                .skip(offset)
                .limit(size)
                .map(client::locate)
                .toList();
        return new Part(workers, sum(slices.values(), Slice::matching));
    }

    private Map<Integer, Slice> ask(Set<Integer> keys, WorkerSearch query, RosterQuery<Slice> request) {
        return query.readsStates() ? queryWithPauses(client, keys, request) : client.query(keys, request);
    }

    /** The number of workers that a query finds. */
    public long count(WorkerSearch query) {
        return sum(
                ask(client.keys(), query, new RosterQuery.SelectWorkers(query, 0))
                        .values(),
                Slice::matching);
    }

    /**
     * Selects the workers that match now by their names, so that a change need not read all states on each replica.
     * Keeps the filter, to spare a worker that stops matching.
     */
    public WorkerSelection presentMatches(WorkerSelection selection) {
        List<String> names =
                queryWithPauses(client, client.keys(), new RosterQuery.FindSelectedNames(selection)).values().stream()
                        .flatMap(found -> found.names().stream())
                        .toList();
        return new WorkerSelection(names, null, selection.enlistedUntil(), selection.filter());
    }

    /**
     * Asks a few rosters at a time, and pauses after each batch for as long as it took. Rosters share their partition
     * thread, and a turn needs that thread several times. With the pauses, it waits for about one batch. The batches
     * grow only while they are quick, so large rosters are asked one by one.
     */
    public static <R> Map<Integer, R> queryWithPauses(RosterClient rosters, Set<Integer> keys, RosterQuery<R> query) {
        Map<Integer, R> answers = new HashMap<>();
        List<Integer> rest = List.copyOf(keys);
        for (int size = 1; !rest.isEmpty(); ) {
            List<Integer> batch = rest.subList(0, Math.min(size, rest.size()));
            rest = rest.subList(batch.size(), rest.size());
            long start = System.nanoTime();
            answers.putAll(rosters.query(Set.copyOf(batch), query));
            long took = System.nanoTime() - start;
            size = took < QUICK_BATCH.toNanos() ? 2 * size : Math.max(1, size / 2);
            try {
                NANOSECONDS.sleep(rest.isEmpty() ? 0 : Math.min(took, MAX_ROSTER_PAUSE.toNanos()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw Rosters.leaving(e);
            }
        }
        return answers;
    }

    /** Names are hashed to rosters: the share of one roster in ten thousand exceeds the mean by four deviations. */
    private static int likelyShare(long needed, int rosters) {
        double mean = (double) needed / rosters;
        return (int) Math.ceil(mean + 4 * Math.sqrt(mean) + 2);
    }

    /** The rosters which may have more of the needed workers than they were asked for. */
    private Set<Integer> incomplete(Map<Integer, Slice> slices, WorkerSearch query, long needed) {
        Optional<WorkerSnapshot> last = sorted(slices, query).skip(needed - 1).findFirst();
        Comparator<WorkerSnapshot> order = order(query);
        return slices.entrySet().stream()
                .filter(entry -> {
                    List<WorkerSnapshot> workers = entry.getValue().workers();
                    boolean hasMore = workers.size() < entry.getValue().available();
                    return hasMore && (last.isEmpty() || order.compare(workers.getLast(), last.get()) < 0);
                })
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private Stream<WorkerSnapshot> sorted(Map<Integer, Slice> slices, WorkerSearch query) {
        return slices.values().stream()
                .flatMap(slice -> slice.workers().stream())
                .sorted(order(query));
    }

    private Comparator<WorkerSnapshot> order(WorkerSearch query) {
        Comparator<WorkerSnapshot> ascending = query.order().comparator(sortKeys);
        return query.descending() ? ascending.reversed() : ascending;
    }

    private static long sum(Collection<Slice> slices, ToIntFunction<Slice> count) {
        return slices.stream().mapToLong(count::applyAsInt).sum();
    }
}
