package dev.dispatch.engine.cluster;

import dev.dispatch.engine.cluster.protocol.FindHeapShortage;
import dev.dispatch.engine.cluster.protocol.MemoryCommand;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.registry.RequestRetrier;
import dev.dispatch.grid.registry.RetryingClient;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.roster.CallTimes;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of an application. A call returns when the backups have its change. With a store, calls go through a
 * {@link DurableClient} instead. Thread-safe.
 */
public class ReplicatingClient extends RetryingClient {
    public ReplicatingClient(
            BatchingRosters rosters,
            Instances instances,
            DispatchProperties properties,
            LongSupplier nanoTime,
            LongConsumer parkNanos) {
        super(rosters, instances, properties, nanoTime, parkNanos);
    }

    @Override
    public BatchingRosters rosters() {
        return (BatchingRosters) super.rosters();
    }

    @Override
    public int change(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        return this.<Integer>deliver(commands, MemoryCommand::new, nanoTime().getAsLong(), gate().admitChange())
                .values()
                .stream()
                .mapToInt(Integer::intValue)
                .sum();
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        long start = nanoTime().getAsLong();
        return query(start, keys, ifCompared(awaitPermit(start, Gate.REFUSED), query));
    }

    private static <R> RosterQuery<R> ifCompared(Permit permit, RosterQuery<R> query) {
        return permit.since() == 0 ? query : new WorkerCommand.IfCompared<>(permit.since(), query);
    }

    @Override
    public CompletableFuture<Roster.Slice> queryOnce(int key, RosterQuery<Roster.Slice> query) {
        Permit permit = gate().permit();
        if (!permit.isGranted() || gate().awaitsOwnPromotion()) {
            return CompletableFuture.failedFuture(new WorkersUnavailableException(permit.reason(), null));
        }
        return rosters()
                .submit(key, ifCompared(permit, query))
                .thenApplyAsync(this::requireLoaded, Runnable::run)
                .toCompletableFuture()
                .orTimeout(CallTimes.ATTEMPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Roster.Slice requireLoaded(Roster.@Nullable Slice answer) {
        if (answer == null && rosters().areStored()) {
            throw new WorkersUnavailableException(rosters().whyMissing, null);
        }
        return answer == null ? NO_WORKERS : answer;
    }

    /** Throws if waiting is useless, because a missing roster does not fit into the heaps. */
    @Override
    protected boolean isComplete(long start, Set<Integer> keys, Set<Integer> answered) {
        if (super.isComplete(start, keys, answered)) {
            return true;
        }
        int missing =
                keys.stream().filter(key -> !answered.contains(key)).findAny().orElseThrow();
        String shortage = retrier.<@Nullable String>await(
                start, () -> rosters().submit(missing, new FindHeapShortage()), any -> true);
        if (shortage != null) {
            throw new WorkersUnavailableException(shortage, null);
        }
        return false;
    }

    /**
     * Waits until the gate has decided, and returns the granted permit. Otherwise throws an exception whose message
     * ends with {@code effect}.
     */
    Permit awaitPermit(long start, String effect) {
        while (true) {
            Permit permit = gate().permit();
            boolean isLate = nanoTime().getAsLong() - start > CallTimes.TIMEOUT.toNanos()
                    || Thread.currentThread().isInterrupted();
            if (permit.isGranted() && (isLate || !gate().awaitsOwnPromotion())) {
                return permit;
            }
            if (permit.isDenied() || isLate) {
                throw new WorkersUnavailableException(permit.reason() + "; " + effect, null);
            }
            parkNanos().accept(RETRY_DELAY.toNanos());
        }
    }

    /** See {@link RequestRetrier#requireRetriable}. */
    void requireRetriable(Exception failure) {
        retrier.requireRetriable(failure);
    }
}
