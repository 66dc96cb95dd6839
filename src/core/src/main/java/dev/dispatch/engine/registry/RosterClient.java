package dev.dispatch.engine.registry;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.core.LocalMemberResetException;
import com.hazelcast.partition.NoDataMemberInClusterException;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.InstanceGate;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.DispatchProperties.Acknowledge;
import dev.dispatch.engine.settings.Terms;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands and queries to rosters, waits for the answers, and retries when members leave or do not answer. A retried command
 * keeps its id, so it is executed once. It is retried until its owner and backups acknowledge it, for ten seconds at most.
 *
 * @param nanoTime of a simulation, or that of the system; {@code parkNanos} waits in the same time
 */
public record RosterClient(
        Rosters rosters,
        Instances instances,
        @Nullable RosterMerges merges,
        DispatchProperties properties,
        LongSupplier nanoTime,
        LongConsumer parkNanos)
        implements RosterAccess {
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    static final Duration RETRY_DELAY = Duration.ofMillis(20);

    static final String REFUSED = "the call is refused";
    static final String UNKNOWN = "the change may or may not have been made";

    public RosterClient(Rosters rosters, Instances instances, RosterMerges merges, DispatchProperties properties) {
        this(rosters, instances, merges, properties, System::nanoTime, LockSupport::parkNanos);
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

    public <R> R execute(int key, RosterCommand<R> command) {
        return Objects.requireNonNull(execute(Map.of(key, command)).get(key));
    }

    @Override
    public int sum(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        return execute(commands).values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Executes one command per roster, in parallel. An application with a store uses {@link StoredCalls} instead. */
    public <R> Map<Integer, R> execute(Map<Integer, ? extends RosterCommand<R>> commands) {

        long start = nanoTime.getAsLong();
        int ticket = gate().admitChange();
        boolean awaitsStore = rosters.areStored() && properties.store().acknowledge() == Acknowledge.STORED;
        Map<Integer, Long> before =
                awaitsStore ? query(start, commands.keySet(), new RosterQuery.FindPosition()) : Map.of();
        Map<Integer, R> answers = deliver(commands, start, ticket);
        gate().confirmChange(ticket);
        if (awaitsStore) {
            before.forEach((key, position) -> awaitSaved(start, key, position));
            gate().confirmChange(ticket);
        }
        return answers;
    }

    private <R> Map<Integer, R> deliver(Map<Integer, ? extends RosterCommand<R>> commands, long start, int ticket) {
        Map<Integer, CompletionStage<@Nullable R>> sent = new HashMap<>();
        commands.forEach((key, command) -> sent.put(key, rosters.submit(key, command)));
        Map<Integer, R> answers = new HashMap<>();
        commands.forEach((key, command) -> {
            Supplier<CompletionStage<@Nullable R>> repeat = () -> {
                gate().confirmChange(ticket);
                return rosters.submit(key, command);
            };
            answers.put(key, await(start, Objects.requireNonNull(sent.get(key)), repeat, Objects::nonNull));
        });
        return answers;
    }

    /** Waits until the gate has decided, and throws unless this instance may act. */
    Permit awaitPermit(long start, String effect) {
        while (true) {
            Permit permit = instances.gate().permit();
            boolean isLate = nanoTime.getAsLong() - start > TIMEOUT.toNanos()
                    || Thread.currentThread().isInterrupted();
            if (permit.isGranted() && (isLate || !gate().awaitsOwnPromotion())) {
                return permit;
            }
            if (permit.isDenied() || isLate) {
                throw new WorkersUnavailableException(permit.reason() + "; " + effect, null);
            }
            parkNanos.accept(RETRY_DELAY.toNanos());
        }
    }

    /** Waits until the store has all changes of a roster that were made since it was at a position. */
    private void awaitSaved(long start, int key, long before) {
        long position = awaitLoaded(start, key, new RosterQuery.FindPosition());
        while (!awaitLoaded(start, key, new RosterQuery.IsSaved(position))) {
            pause(start, "The change is made, but the store has not confirmed it yet");
        }
        // a roster that has lost all its copies is loaded again, perhaps without the change
        if (!awaitLoaded(start, key, new RosterQuery.IsSaved(before))) {
            throw reloaded();
        }
    }

    private static WorkersUnavailableException reloaded() {
        return new WorkersUnavailableException(
                "The workers were loaded again from the store, or merged after a split; " + UNKNOWN, null);
    }

    /** Waits for any other idempotent change, with the same retries. */
    public <R extends @Nullable Object> R change(Supplier<CompletionStage<R>> call) {

        int ticket = gate().admitChange();
        R answer = await(() -> {
            gate().confirmChange(ticket);
            return call.get();
        });
        gate().confirmChange(ticket);
        return answer;
    }

    /** Without a store, rosters that do not exist yet have no answer. */
    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        long start = nanoTime.getAsLong();
        long since = awaitPermit(start, REFUSED).since();
        return query(start, keys, since == 0 ? query : new WorkerCommand.IfCompared<>(since, query));
    }

    private <R> Map<Integer, R> query(long start, Set<Integer> keys, RosterQuery<R> query) {
        if (keys.size() == 1) { // takes a fraction of the time
            int key = keys.iterator().next();
            R answer = this.<@Nullable R>await(
                    start, () -> rosters.submit(key, query), each -> each != null || !rosters.areStored());
            return answer == null ? Map.of() : Map.of(key, answer);
        }
        return await(
                start,
                () -> rosters.submit(keys, query),
                answers -> answers.size() == keys.size() || !rosters.areStored());
    }

    /** Whether rosters may change now: there are enough instances, and this one may act and does not merge with others. */
    public boolean isWritable() {
        return gate().isOpen();
    }

    public void close() {
        Objects.requireNonNull(merges).close();
    }

    private WorkersUnavailableException tooFew(String effect) {
        return new WorkersUnavailableException(instances.gate().shortage() + "; " + effect, null);
    }

    private <R> R awaitLoaded(long start, int key, RosterQuery<R> query) {
        return this.<@Nullable R>await(start, () -> rosters.submit(key, query), Objects::nonNull);
    }

    private void pause(long start, String timedOut) {
        // before await() times out with a less precise message
        if (nanoTime.getAsLong() - start > TIMEOUT.toNanos() - ATTEMPT_TIMEOUT.toNanos()) {
            throw new WorkersUnavailableException(timedOut, null);
        }
        parkNanos.accept(RETRY_DELAY.toNanos());
    }

    /** Waits for any other idempotent query, with the same retries. */
    public <R extends @Nullable Object> R await(Supplier<CompletionStage<R>> call) {
        return await(nanoTime.getAsLong(), () -> Rosters.guarded(call), any -> true);
    }

    private <R extends @Nullable Object> R await(long start, Supplier<CompletionStage<R>> call, Predicate<R> isLoaded) {
        return await(start, call.get(), call, isLoaded);
    }

    /** Waits for an answer, and repeats the call if members leave or do not answer, or if rosters are not loaded yet. */
    private <R extends @Nullable Object> R await(
            long start, CompletionStage<R> sent, Supplier<CompletionStage<R>> call, Predicate<R> isLoaded) {
        CompletionStage<R> answer = sent;
        while (true) {
            long left = Math.max(0, TIMEOUT.toNanos() - (nanoTime.getAsLong() - start));
            try {
                R received = answer.toCompletableFuture()
                        .get(Math.min(left, ATTEMPT_TIMEOUT.toNanos()), TimeUnit.NANOSECONDS);
                if (isLoaded.test(received)) {
                    return received;
                }
                pause(start, rosters.whyMissing);
            } catch (ExecutionException e) {
                requireRetriable(e);
                parkNanos.accept(RETRY_DELAY.toNanos());
            } catch (TimeoutException e) {
                if (left <= ATTEMPT_TIMEOUT.toNanos()) {
                    throw new WorkersUnavailableException(
                            "The cluster did not answer in time; the request may or may not have been executed", e);
                }
                // a slow answer to an earlier attempt is as good
                answer = answer.applyToEither(call.get(), Function.identity());
                continue;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new WorkersUnavailableException("Interrupted; the request may or may not have been executed", e);
            }
            answer = call.get();
        }
    }

    /** Throws unless an operation has failed only because members come or go. */
    void requireRetriable(Exception e) {
        if (e.getCause() instanceof HazelcastInstanceNotActiveException) {
            throw Rosters.leaving(e);
        }
        if (e.getCause() instanceof NoDataMemberInClusterException
                && instances.self().state() != Instance.State.ACTIVE) {
            throw tooFew(Terms.of("resume or start an instance"));
        }
        boolean membersLeave = e.getCause() instanceof IndeterminateOperationStateException
                || e.getCause() instanceof LocalMemberResetException
                || e.getCause() instanceof NoDataMemberInClusterException;
        if (!membersLeave) {
            throw new IllegalStateException("A command or query of a roster failed", e.getCause());
        }
    }

    public void requireWritable() {
        gate().admitChange();
    }

    public InstanceGate gate() {
        return instances.gate();
    }

    public RosterClient(
            Rosters rosters,
            Instances instances,
            DispatchProperties properties,
            LongSupplier nanoTime,
            LongConsumer parkNanos) {
        this(rosters, instances, null, properties, nanoTime, parkNanos);
    }
}
