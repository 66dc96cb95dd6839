package dev.dispatch.grid.registry;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.core.LocalMemberResetException;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.partition.NoDataMemberInClusterException;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.roster.CallTimes;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.Terms;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands and queries to the rosters of one kind if the gate allows it, and waits for the answers. A command is
 * retried until its owner and backups acknowledge it, for ten seconds at most. A retried command keeps its id, so it is
 * executed once. Thread-safe.
 */
public abstract class RetryingClient implements RosterClient {
    public static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private final Rosters rosters;
    private final Instances instances;
    private final DispatchProperties properties;
    private final LongSupplier nanoTime;
    private final LongConsumer parkNanos;

    /** {@code nanoTime} and {@code parkNanos} are those of the system, or those of a simulation. */
    protected RetryingClient(
            Rosters rosters,
            Instances instances,
            DispatchProperties properties,
            LongSupplier nanoTime,
            LongConsumer parkNanos) {
        this.rosters = rosters;
        this.instances = instances;
        this.properties = properties;
        this.nanoTime = nanoTime;
        this.parkNanos = parkNanos;
    }

    public Rosters rosters() {
        return rosters;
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
        return rosters.all();
    }

    @Override
    public int key(String name) {
        return rosters.key(name);
    }

    @Override
    public LocatedWorker locate(WorkerSnapshot worker) {
        return rosters.locate(worker);
    }

    /**
     * Executes one command for each roster, in parallel. {@code copy} makes the operation that carries a command once,
     * and {@code ticket} is from the gate.
     */
    protected final <R> Map<Integer, R> deliver(
            Map<Integer, ? extends RosterCommand<R>> commands,
            Function<RosterCommand<R>, EntryProcessor<Integer, Roster, @Nullable R>> copy,
            long start,
            int ticket) {
        Map<Integer, CompletionStage<@Nullable R>> sent = new HashMap<>();
        commands.forEach((key, command) -> sent.put(key, rosters.submit(key, copy.apply(command))));
        Map<Integer, R> answers = new HashMap<>();
        commands.forEach((key, command) -> {
            Supplier<CompletionStage<@Nullable R>> repeat = () -> {
                gate().confirmChange(ticket);
                return rosters.submit(key, copy.apply(command));
            };
            answers.put(key, await(start, Objects.requireNonNull(sent.get(key)), repeat, Objects::nonNull));
        });
        gate().confirmChange(ticket);
        return answers;
    }

    /** Without a store, rosters that do not exist yet have no answer. */
    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        return query(nanoTime.getAsLong(), keys, query);
    }

    protected final <R> Map<Integer, R> query(long start, Set<Integer> keys, RosterQuery<R> query) {
        if (keys.size() == 1) { // takes a fraction of the time
            int key = keys.iterator().next();
            R answer = this.<@Nullable R>await(
                    start,
                    () -> rosters.submit(key, query),
                    each -> isComplete(start, keys, each == null ? Set.of() : keys));
            return answer == null ? Map.of() : Map.of(key, answer);
        }
        return await(start, () -> rosters.submit(keys, query), answers -> isComplete(start, keys, answers.keySet()));
    }

    /** Whether no stored roster is missing. */
    protected boolean isComplete(long start, Set<Integer> keys, Set<Integer> answered) {
        return answered.size() == keys.size() || !rosters.areStored();
    }

    /**
     * Sends an idempotent request, and waits for the answer. Repeats the request if members leave or do not answer, or
     * if rosters are not loaded yet, until {@link CallTimes#TIMEOUT} has passed since the {@code nanoTime}
     * {@code start}.
     */
    protected final <R extends @Nullable Object> R await(
            long start, Supplier<CompletionStage<R>> request, Predicate<R> isLoaded) {
        return await(start, request.get(), request, isLoaded);
    }

    /** The same for a request whose first attempt is already {@code sent}. */
    private <R extends @Nullable Object> R await(
            long start, CompletionStage<R> sent, Supplier<CompletionStage<R>> request, Predicate<R> isLoaded) {
        CompletionStage<R> answer = sent;
        while (true) {
            long left = Math.max(0, CallTimes.TIMEOUT.toNanos() - (nanoTime.getAsLong() - start));
            try {
                R received = answer.toCompletableFuture()
                        .get(Math.min(left, CallTimes.ATTEMPT_TIMEOUT.toNanos()), TimeUnit.NANOSECONDS);
                if (isLoaded.test(received)) {
                    return received;
                }
                pause(start, rosters.whyMissing);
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
                answer = answer.applyToEither(request.get(), Function.identity());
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
    protected final void pause(long start, String timedOut) {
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
            throw Rosters.leaving(e);
        }
        if (e.getCause() instanceof NoDataMemberInClusterException
                && instances.self().state() != Instance.State.ACTIVE) {
            throw new WorkersUnavailableException(
                    instances.gate().shortage() + Terms.of("; resume or start an instance"), null);
        }
        boolean membersLeave = e.getCause() instanceof IndeterminateOperationStateException
                || e.getCause() instanceof LocalMemberResetException
                || e.getCause() instanceof NoDataMemberInClusterException;
        if (!membersLeave) {
            throw new IllegalStateException("A command or query of a roster failed", e.getCause());
        }
    }
}
