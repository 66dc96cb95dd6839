package dev.dispatch.engine.cluster;

import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.FindHeapShortage;
import dev.dispatch.engine.cluster.protocol.MemoryCommand;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.registry.RetryingClient;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.roster.CallTimes;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.DispatchProperties.Acknowledge;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the commands and queries of one kind to the owners of its rosters, and retries them. Thread-safe.
 *
 * <p>A change returns when the backups have it. With a store, it also waits for its save, as far as
 * {@code dispatch.store.acknowledge} asks for that. With {@code prefer-stored}, a change also succeeds during an
 * outage, but only after all listed instances have answered a ping. Otherwise a cut-off instance could still reach the
 * database, and go on without the change.
 *
 * <p>A long save does not count as an outage. Otherwise changes would return before they are saved.
 */
public class ReplicatingClient extends RetryingClient {

    final String kind;
    private final @Nullable Acknowledgments acknowledgments;

    /**
     * Caches the id of the present load of each roster, which each command must name. An owner corrects an outdated id
     * in its reply.
     */
    final Map<Integer, Long> loads = new ConcurrentHashMap<>();

    /** {@code acknowledgments} reports the saves, and is null without a store. */
    public ReplicatingClient(
            String kind,
            BatchingRosters rosters,
            Instances instances,
            DispatchProperties properties,
            @Nullable Acknowledgments acknowledgments,
            LongSupplier nanoTime,
            LongConsumer parkNanos) {
        super(rosters, instances, properties, nanoTime, parkNanos);
        this.kind = kind;
        this.acknowledgments = acknowledgments;
    }

    @Override
    public BatchingRosters rosters() {
        return (BatchingRosters) super.rosters();
    }

    @Override
    public int change(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        return change(commands, properties().store().acknowledge());
    }

    /**
     * Makes a change whose caller cannot roll back. A refusal would lose it, so an outage of the store does not refuse
     * it.
     */
    public int changeAfterCommit(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        Acknowledge rule = properties().store().acknowledge();
        return change(commands, rule == Acknowledge.STORED ? Acknowledge.PREFER_STORED : rule);
    }

    private int change(Map<Integer, ? extends RosterCommand<Integer>> commands, Acknowledge rule) {
        if (acknowledgments != null) {
            return changeDurably(commands, rule, acknowledgments);
        }
        return this.<Integer>deliver(commands, MemoryCommand::new, nanoTime().getAsLong(), gate().admitChange())
                .values()
                .stream()
                .mapToInt(Integer::intValue)
                .sum();
    }

    /** Sends all commands at once, and repeats each one until it is acknowledged, or the time is up. */
    private int changeDurably(
            Map<Integer, ? extends RosterCommand<Integer>> commands, Acknowledge rule, Acknowledgments saves) {
        long start = nanoTime().getAsLong();
        Permit permit = awaitPermit(start);
        gate().admitChange();
        List<CommandDelivery> all = new ArrayList<>();
        commands.forEach((key, command) -> all.add(new CommandDelivery(this, saves, rule, key, command)));
        try {
            all.forEach(delivery -> delivery.sendIfDue(permit));
            await(all, start);
            return all.stream().mapToInt(CommandDelivery::answer).sum();
        } catch (CommandDelivery.Failure e) {
            throw new WorkersUnavailableException(e.getMessage() + "; " + effect(all), null);
        } finally {
            all.forEach(CommandDelivery::close);
        }
    }

    private void await(List<CommandDelivery> all, long start) throws CommandDelivery.Failure {
        List<CommandDelivery> open = new ArrayList<>(all);
        while (!open.isEmpty()) {
            open.get(0).awaitBriefly();
            for (Iterator<CommandDelivery> each = open.iterator(); each.hasNext(); ) {
                if (each.next().isAcknowledged()) {
                    each.remove();
                }
            }
            if (!open.isEmpty()) {
                repeat(open, start);
            }
        }
    }

    private void repeat(List<CommandDelivery> open, long start) throws CommandDelivery.Failure {
        Permit permit = gate().permit();
        boolean isLate = nanoTime().getAsLong() - start > CallTimes.TIMEOUT.toNanos();
        if (permit.isDenied() || isLate) {
            throw new CommandDelivery.Failure(permit.isGranted() ? open.get(0).waitReason() : permit.reason());
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new CommandDelivery.Failure("Interrupted");
        }
        if (permit.isGranted()) {
            if (!gate().hasEnoughInstances()) {
                throw new CommandDelivery.Failure(gate().shortage());
            }
            open.forEach(delivery -> delivery.sendIfDue(permit));
        }
    }

    /** Tells the caller of a failed call what has become of its change. */
    private static String effect(List<CommandDelivery> all) {
        if (all.stream().allMatch(CommandDelivery::awaitsSave)) {
            return "this call has already run in memory and may still be saved, so " + Gate.UNKNOWN;
        }
        return all.stream().anyMatch(CommandDelivery::mayHaveRun) ? Gate.UNKNOWN : Gate.REFUSED;
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        long start = nanoTime().getAsLong();
        return query(start, keys, ifCompared(awaitPermit(start), query));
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
        String shortage = this.<@Nullable String>await(
                start, () -> rosters().submit(missing, new FindHeapShortage()), any -> true);
        if (shortage != null) {
            throw new WorkersUnavailableException(shortage, null);
        }
        return false;
    }

    /** Waits until the gate has decided. Returns the permit if it is granted, and throws otherwise. */
    private Permit awaitPermit(long start) {
        while (true) {
            Permit permit = gate().permit();
            boolean isLate = nanoTime().getAsLong() - start > CallTimes.TIMEOUT.toNanos()
                    || Thread.currentThread().isInterrupted();
            if (permit.isGranted() && (isLate || !gate().awaitsOwnPromotion())) {
                return permit;
            }
            if (permit.isDenied() || isLate) {
                throw new WorkersUnavailableException(permit.reason() + "; " + Gate.REFUSED, null);
            }
            backOff();
        }
    }
}
