package dev.dispatch.engine.client.watch;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.groupingBy;

import dev.dispatch.engine.client.watch.Watches.Watch;
import dev.dispatch.engine.cluster.member.transport.BatchScope;
import dev.dispatch.engine.cluster.protocol.ShardQuery.FindWorkers;
import dev.dispatch.engine.cluster.shards.ReplicatingClient;
import dev.dispatch.engine.shard.query.Search.Result;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.worker.Workers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the watched workers of one kind in rounds. Their owners keep no subscription, so a fault can only delay a
 * watch. All shards are read at once, each page by page, and a slow one skips rounds. One thread uses all fields.
 */
public final class WatchPoller {
    private static final long MIN_PERIOD_MILLIS = 100;

    /** The cost of reading a worker is the size of its state in bytes, plus this. */
    private static final int WORKER_COST = 4_000;

    /** Expensive rounds are rarer, so that they leave the processors to the turns. */
    private static final int COST_PER_MILLISECOND = 35_000;

    /** Each shard has one page under way, so this bounds the heap that reads need. */
    private static final int PAGE_COST = 128_000;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Watches watches;
    private final ReplicatingClient client;
    private final Executor poller;
    private final Executor listeners;
    private final Set<Integer> busyShards = new HashSet<>();
    private final Map<String, Integer> costs = new HashMap<>();
    private Map<String, List<Watch>> byName = Map.of();

    public WatchPoller(String kind, Watches watches, ReplicatingClient client) {
        this.watches = watches;
        this.client = client;
        this.poller = pool("watch-poller-" + kind, 1, new LinkedBlockingQueue<>());
        this.listeners = new ListenerThreads(
                kind,
                pool("watch-listener-" + kind, Integer.MAX_VALUE, new SynchronousQueue<>()),
                CompletableFuture.delayedExecutor(ListenerThreads.CHECK_MILLIS, MILLISECONDS, poller),
                System::nanoTime);
    }

    /**
     * These threads exist only while they have work, and inherit nothing from the thread that happens to start them.
     * They are not virtual: listeners that wait in native code, as for a lock of SQLite, would occupy all carrier
     * threads, and the listener that holds the lock could not go on.
     */
    private static Executor pool(String name, int maxThreads, BlockingQueue<Runnable> queue) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        ThreadFactory threads = Thread.ofPlatform()
                .daemon()
                .name(name)
                .inheritInheritableThreadLocals(false)
                .factory();
        return new ThreadPoolExecutor(0, maxThreads, 2_000, MILLISECONDS, queue, task -> {
            Thread thread = threads.newThread(task);
            thread.setContextClassLoader(loader);
            return thread;
        });
    }

    /** Begins the rounds, unless they are running. They end after the last watch. Any thread may call this method. */
    public void start() {
        poller.execute(() -> {
            if (byName.isEmpty()) {
                beginRound();
            }
        });
    }

    private void beginRound() {
        byName = watches.all().stream().collect(groupingBy(watch -> watch.name));
        costs.keySet().retainAll(byName.keySet());
        if (byName.isEmpty()) {
            return;
        }
        long cost = costs.values().stream().mapToLong(each -> each).sum();
        long period = Math.max(MIN_PERIOD_MILLIS, cost / COST_PER_MILLISECOND);
        CompletableFuture.delayedExecutor(period, MILLISECONDS, poller).execute(this::beginRound);

        var due = byName.keySet().stream().collect(groupingBy(client::key));
        due.keySet().removeAll(busyShards);
        busyShards.addAll(due.keySet());
        BatchScope.run(() -> due.forEach((key, names) -> readPage(key, names.iterator(), byName)));
    }

    private void readPage(int key, Iterator<String> names, Map<String, List<Watch>> round) {
        List<String> page = new ArrayList<>();
        for (int cost = 0; cost < PAGE_COST && names.hasNext(); ) {
            String name = names.next();
            page.add(name);
            cost += costs.getOrDefault(name, PAGE_COST / 2); // a state that was never read may be large
        }
        if (page.isEmpty() || client.gate().isRejoining()) {
            busyShards.remove(key);
            return;
        }
        var answer = client.queryOnce(key, new FindWorkers(page));
        var _ = answer.whenComplete((found, failure) -> poller.execute(() -> {
            if (failure != null) { // the instance itself reports why it cannot act
                log.debug("Cannot read the watched workers {}; retrying", page, failure);
            }
            boolean isValid = failure == null && !client.gate().isRejoining();
            // The next page queues behind the values of this one, or slow listeners would let the pages pile up
            Executor queue = isValid && offer(page, found, round) ? listeners : Runnable::run;
            queue.execute(() -> poller.execute(() -> readPage(key, names, round)));
        }));
    }

    /** Returns whether a listener gets a value. */
    private boolean offer(List<String> page, Result found, Map<String, List<Watch>> round) {
        Map<String, WorkerSnapshot> living = new HashMap<>();
        found.workers().forEach(worker -> living.put(worker.name(), worker));
        boolean isTaken = false;
        for (String name : page) {
            WorkerSnapshot worker = living.get(name);
            int bytes = worker == null ? 0 : worker.entry().state().length;
            costs.put(name, WORKER_COST + bytes);
            List<?> digest = Watches.digest(worker);
            for (Watch watch : round.getOrDefault(name, List.of())) {
                isTaken |= watch.offer(worker, digest, listeners);
            }
        }
        return isTaken;
    }
}
