package dev.dispatch.engine.cluster.shards;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.core.LocalMemberResetException;
import com.hazelcast.partition.NoDataMemberInClusterException;
import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.FindHeapShortage;
import dev.dispatch.engine.cluster.protocol.MemoryCommand;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.query.Search.Result;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.DispatchProperties.Acknowledge;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the commands and queries of one kind to the owners of its shards, and retries them for ten seconds at most. A
 * retried command keeps its id, so it is executed once. A change of many shards may take longer, as long as their saves
 * make progress. Thread-safe.
 *
 * <p>A change returns when the backups have it. With a store, it also waits for its save, as far as
 * {@code dispatch.store.acknowledge} asks for that. With {@code prefer-stored}, a change also succeeds during an
 * outage, but only after all listed instances have answered a ping. Otherwise a cut-off instance could still reach the
 * database, and go on without the change.
 *
 * <p>A long save does not count as an outage. Otherwise changes would return before they are saved.
 */
public class ReplicatingClient implements ShardClient {
    public static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private final Shards shards;
    private final Instances instances;
    private final DispatchProperties properties;
    private final LongSupplier nanoTime;
    private final LongConsumer parkNanos;

    final String kind;
    private final @Nullable Acknowledgments acknowledgments;

    /**
     * Caches the id of the present load of each shard, which each command must name. An owner corrects an outdated id
     * in its reply.
     */
    final Map<Integer, Long> loads = new ConcurrentHashMap<>();

    /**
     * @param acknowledgments reports the saves; null without a store
     * @param nanoTime that of the system or of a simulation, like {@code parkNanos}
     */
    public ReplicatingClient(
            String kind,
            Shards shards,
            Instances instances,
            DispatchProperties properties,
            @Nullable Acknowledgments acknowledgments,
            LongSupplier nanoTime,
            LongConsumer parkNanos) {
        this.shards = shards;
        this.instances = instances;
        this.properties = properties;
        this.nanoTime = nanoTime;
        this.parkNanos = parkNanos;
        this.kind = kind;
        this.acknowledgments = acknowledgments;
    }

    public Shards shards() {
        return shards;
    }

    public Instances instances() {
        return instances;
    }

    public DispatchProperties properties() {
        return properties;
    }

    public LongSupplier nanoTime() {
        return nanoTime;
    }

    public Gate gate() {
        return instances.gate();
    }

    @Override
    public Set<Integer> keys() {
        return shards.all();
    }

    @Override
    public int key(String name) {
        return shards.key(name);
    }

    @Override
    public String ownerName(int key) {
        return shards.ownerName(key);
    }

    // Changes

    @Override
    public <A> List<A> execute(Map<Integer, ? extends ShardCommand<A>> commands) {
        return execute(commands, properties().store().acknowledge());
    }

    /**
     * Makes a change whose caller cannot roll back. A refusal would lose it, so an outage of the store does not refuse
     * it.
     */
    public <A> List<A> executeAfterCommit(Map<Integer, ? extends ShardCommand<A>> commands) {
        Acknowledge rule = properties().store().acknowledge();
        return execute(commands, rule == Acknowledge.STORED ? Acknowledge.PREFER_STORED : rule);
    }

    private <A> List<A> execute(Map<Integer, ? extends ShardCommand<A>> commands, Acknowledge rule) {
        if (acknowledgments != null) {
            return executeDurably(commands, rule, acknowledgments);
        }
        return deliver(commands, nanoTime().getAsLong(), gate().admitChange());
    }

    /** Executes one command for each shard without a store, in parallel. {@code ticket} is from the gate. */
    private <A> List<A> deliver(Map<Integer, ? extends ShardCommand<A>> commands, long start, int ticket) {

        Map<Integer, CompletionStage<@Nullable Integer>> sent = new HashMap<>();
        commands.forEach((key, command) -> sent.put(key, shards.submit(key, new MemoryCommand(command))));
        List<A> answers = new ArrayList<>();
        commands.forEach((key, command) -> {
            Supplier<CompletionStage<@Nullable Integer>> repeat = () -> {
                gate().confirmChange(ticket);
                return shards.submit(key, new MemoryCommand(command));
            };
            Integer code = await(start, Objects.requireNonNull(sent.get(key)), repeat, () -> true, Objects::nonNull);
            answers.add(command.answers().decode(Objects.requireNonNull(code)));
        });
        gate().confirmChange(ticket);
        return answers;
    }

    /** Sends all commands at once, and repeats each one until it is acknowledged, or the time is up. */
    private <A> List<A> executeDurably(
            Map<Integer, ? extends ShardCommand<A>> commands, Acknowledge rule, Acknowledgments saves) {
        long start = nanoTime().getAsLong();
        Permit permit = awaitPermit(start);
        gate().admitChange();
        List<CommandDelivery<A>> all = new ArrayList<>();
        commands.forEach((key, command) -> all.add(new CommandDelivery<>(this, saves, rule, key, command)));
        try {
            all.forEach(delivery -> delivery.sendIfDue(permit));
            await(all, start);
            return all.stream().map(CommandDelivery::answer).toList();
        } catch (CommandDelivery.Failure e) {
            throw new WorkersUnavailableException(e.getMessage() + "; " + effect(all), null);
        } finally {
            all.forEach(CommandDelivery::close);
        }
    }

    private void await(List<? extends CommandDelivery<?>> all, long start) throws CommandDelivery.Failure {
        List<CommandDelivery<?>> open = new ArrayList<>(all);
        long progressAt = start;
        while (!open.isEmpty()) {
            open.getFirst().awaitBriefly();
            for (Iterator<CommandDelivery<?>> each = open.iterator(); each.hasNext(); ) {
                if (each.next().isAcknowledged()) {
                    each.remove();
                    progressAt = nanoTime().getAsLong();
                }
            }
            if (!open.isEmpty()) {
                repeat(open, start, progressAt);
            }
        }
    }

    private void repeat(List<? extends CommandDelivery<?>> open, long start, long progressAt)
            throws CommandDelivery.Failure {
        Permit permit = gate().permit();
        long now = nanoTime().getAsLong();
        // After the timeout, a further copy might arrive when the command has expired. But saves can still come
        boolean mayRepeat = now - start <= CallTimes.TIMEOUT.toNanos();
        boolean isLate = now - progressAt > CallTimes.TIMEOUT.toNanos();
        if (permit.isDenied() || isLate) {
            throw new CommandDelivery.Failure(
                    permit.isGranted() ? open.getFirst().waitReason() : permit.reason());
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new CommandDelivery.Failure("Interrupted");
        }
        if (permit.isGranted()) {
            if (!gate().hasEnoughInstances()) {
                throw new CommandDelivery.Failure(gate().shortage());
            }
            if (mayRepeat) {
                open.forEach(delivery -> delivery.sendIfDue(permit));
            }
        }
    }

    /** Tells the caller of a failed call what has become of its change. */
    private static String effect(List<? extends CommandDelivery<?>> all) {
        if (all.stream().allMatch(CommandDelivery::awaitsSave)) {
            return "this call has already run in memory and may still be saved, so " + Gate.UNKNOWN;
        }
        return all.stream().anyMatch(CommandDelivery::mayHaveRun) ? Gate.UNKNOWN : Gate.REFUSED;
    }

    // Queries

    /** Without a store, shards that do not exist yet have no answer. */
    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, ShardQuery<R> query) {
        long start = nanoTime().getAsLong();
        ShardQuery<R> sent = ifCompared(awaitPermit(start), query);
        // A copy of a late scan would only add to the load, unless a shard has moved
        boolean isScan = query instanceof ShardQuery.FindHits || query instanceof ShardQuery.FindNames;
        List<String> owners = isScan ? ownersOf(keys) : List.of();
        BooleanSupplier mayBeLost = () -> !isScan || !ownersOf(keys).equals(owners);
        if (keys.size() == 1) { // takes a fraction of the time
            int key = keys.iterator().next();
            R answer = this.<@Nullable R>await(
                    start,
                    () -> shards.submit(key, sent),
                    mayBeLost,
                    each -> isComplete(start, keys, each == null ? Set.of() : keys));
            return answer == null ? Map.of() : Map.of(key, answer);
        }
        return await(
                start,
                () -> shards.submit(keys, sent),
                mayBeLost,
                answers -> isComplete(start, keys, answers.keySet()));
    }

    private List<String> ownersOf(Set<Integer> keys) {
        return keys.stream().map(this::ownerName).toList();
    }

    private static <R> ShardQuery<R> ifCompared(Permit permit, ShardQuery<R> query) {
        return permit.since() == 0 ? query : new ShardQuery.IfCompared<>(permit.since(), query);
    }

    @Override
    public CompletableFuture<Result> queryOnce(int key, ShardQuery<Result> query) {
        Permit permit = gate().permit();
        if (!permit.isGranted() || gate().awaitsOwnPromotion()) {
            return CompletableFuture.failedFuture(new WorkersUnavailableException(permit.reason(), null));
        }
        return shards().submit(key, ifCompared(permit, query))
                .thenApplyAsync(this::requireLoaded, Runnable::run)
                .toCompletableFuture()
                .orTimeout(CallTimes.ATTEMPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Result requireLoaded(@Nullable Result answer) {
        if (answer == null && shards().areStored()) {
            throw new WorkersUnavailableException(shards().whyMissing, null);
        }
        return answer == null ? Result.NONE : answer;
    }

    /** Whether no stored shard is missing. Throws if a missing shard does not fit into the heaps. */
    private boolean isComplete(long start, Set<Integer> keys, Set<Integer> answered) {
        if (answered.size() == keys.size() || !shards.areStored()) {
            return true;
        }
        int missing =
                keys.stream().filter(key -> !answered.contains(key)).findAny().orElseThrow();
        String shortage = this.<@Nullable String>await(
                start, () -> shards().submit(missing, new FindHeapShortage()), () -> true, any -> true);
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

    // Retries

    /**
     * Sends an idempotent request, and waits for the answer. Repeats the request if members leave or do not answer, or
     * if shards are not loaded yet, until {@link CallTimes#TIMEOUT} has passed since the {@code nanoTime}
     * {@code start}.
     *
     * @param mayBeLost whether a late request is sent again
     */
    private <R extends @Nullable Object> R await(
            long start, Supplier<CompletionStage<R>> request, BooleanSupplier mayBeLost, Predicate<R> isLoaded) {
        return await(start, request.get(), request, mayBeLost, isLoaded);
    }

    /** The same for a request whose first attempt is already {@code sent}. */
    private <R extends @Nullable Object> R await(
            long start,
            CompletionStage<R> sent,
            Supplier<CompletionStage<R>> request,
            BooleanSupplier mayBeLost,
            Predicate<R> isLoaded) {
        CompletionStage<R> answer = sent;
        while (true) {
            long left = Math.max(0, CallTimes.TIMEOUT.toNanos() - (nanoTime.getAsLong() - start));
            try {
                R received = answer.toCompletableFuture()
                        .get(Math.min(left, CallTimes.ATTEMPT_TIMEOUT.toNanos()), TimeUnit.NANOSECONDS);
                if (isLoaded.test(received)) {
                    return received;
                }
                pause(start, shards.whyMissing);
            } catch (ExecutionException e) {
                requireRetriable(e);
                if (left == 0) {
                    throw timedOut(e);
                }
                backOff();
            } catch (TimeoutException e) {
                if (left <= CallTimes.ATTEMPT_TIMEOUT.toNanos()) {
                    throw timedOut(e);
                }
                // a slow answer to an earlier attempt is as good
                answer = mayBeLost.getAsBoolean() ? answer.applyToEither(request.get(), Function.identity()) : answer;
                continue;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new WorkersUnavailableException("Interrupted; the request may or may not have been executed", e);
            }
            answer = request.get();
        }
    }

    private static WorkersUnavailableException timedOut(Exception cause) {
        return new WorkersUnavailableException(
                "The cluster did not answer in time; the request may or may not have been executed", cause);
    }

    /** Waits before a retry. Throws an exception with the message {@code timedOut} if no time is left for one. */
    private void pause(long start, String timedOut) {
        // before await() times out with a less precise message
        if (nanoTime.getAsLong() - start > CallTimes.TIMEOUT.toNanos() - CallTimes.ATTEMPT_TIMEOUT.toNanos()) {
            throw new WorkersUnavailableException(timedOut, null);
        }
        backOff();
    }

    /** Sleeps for the short delay between two attempts. */
    public void backOff() {
        parkNanos.accept(RETRY_DELAY.toNanos());
    }

    /** Throws unless an operation has failed only because members come or go. */
    public void requireRetriable(Exception e) {
        if (e.getCause() instanceof HazelcastInstanceNotActiveException) {
            throw Shards.leaving(e);
        }
        if (e.getCause() instanceof NoDataMemberInClusterException
                && instances.self().state() != Instance.State.ACTIVE) {
            throw new WorkersUnavailableException(instances.gate().shortage() + "; resume or start an instance", null);
        }
        boolean membersLeave = e.getCause() instanceof IndeterminateOperationStateException
                || e.getCause() instanceof LocalMemberResetException
                || e.getCause() instanceof NoDataMemberInClusterException;
        if (!membersLeave) {
            throw new IllegalStateException("A command or query of a shard failed", e.getCause());
        }
    }
}
