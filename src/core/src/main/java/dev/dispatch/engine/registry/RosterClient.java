package dev.dispatch.engine.registry;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.registry.protocol.FindHeapShortage;
import dev.dispatch.engine.registry.protocol.MemoryCall;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.DispatchProperties.Acknowledge;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands and queries to the rosters of one kind if the gate allows it, and waits for the answers. A command is
 * retried until its owner and backups acknowledge it, for ten seconds at most. A retried command keeps its id, so it
 * is executed once. Thread-safe.
 */
public final class RosterClient implements RosterAccess {
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private final RequestRetrier retrier;
    private final Rosters rosters;
    private final Instances instances;
    private final DispatchProperties properties;
    private final LongSupplier nanoTime;
    private final LongConsumer parkNanos;

    /** {@code nanoTime} and {@code parkNanos} are those of the system, or those of a simulation. */
    public RosterClient(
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
        this.retrier = new RequestRetrier(rosters, instances, nanoTime, parkNanos);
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

    public LongConsumer parkNanos() {
        return parkNanos;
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

    public <R> R execute(int key, RosterCommand<R> command) {
        return Objects.requireNonNull(execute(Map.of(key, command)).get(key));
    }

    @Override
    public int sum(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        return this.<Integer>execute(
                        commands, command -> rosters.areOfApplication() ? new MemoryCall(command) : command)
                .values()
                .stream()
                .mapToInt(Integer::intValue)
                .sum();
    }

    /** Executes one command per roster, in parallel. An application uses {@link #sum} or {@link DurableCallClient} instead. */
    public <R> Map<Integer, R> execute(Map<Integer, ? extends RosterCommand<R>> commands) {
        return execute(commands, command -> command);
    }

    /** {@code copy} makes the operation that carries a command once. */
    private <R> Map<Integer, R> execute(
            Map<Integer, ? extends RosterCommand<R>> commands,
            Function<RosterCommand<R>, EntryProcessor<Integer, Roster, @Nullable R>> copy) {

        long start = nanoTime.getAsLong();
        int ticket = gate().admitChange();
        boolean awaitsStore = rosters.areStored() && properties.store().acknowledge() == Acknowledge.STORED;
        Map<Integer, Long> before =
                awaitsStore ? query(start, commands.keySet(), new RosterQuery.FindPosition()) : Map.of();
        Map<Integer, R> answers = deliver(commands, copy, start, ticket);
        gate().confirmChange(ticket);
        if (awaitsStore) {
            WriteBehindWait store = new WriteBehindWait(rosters, retrier);
            before.forEach((key, position) -> store.awaitSaved(start, key, position));
            gate().confirmChange(ticket);
        }
        return answers;
    }

    private <R> Map<Integer, R> deliver(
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
            answers.put(key, retrier.await(start, Objects.requireNonNull(sent.get(key)), repeat, Objects::nonNull));
        });
        return answers;
    }

    /**
     * Waits until the gate has decided, and returns the granted permit. Otherwise throws an exception whose message
     * ends with {@code effect}.
     */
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

    /** Makes an idempotent change to data outside the rosters, with the same gate and the same retries as a command. */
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
        long since = awaitPermit(start, Gate.REFUSED).since();
        return query(start, keys, since == 0 ? query : new WorkerCommand.IfCompared<>(since, query));
    }

    private <R> Map<Integer, R> query(long start, Set<Integer> keys, RosterQuery<R> query) {
        if (keys.size() == 1) { // takes a fraction of the time
            int key = keys.iterator().next();
            R answer = retrier.<@Nullable R>await(
                    start,
                    () -> rosters.submit(key, query),
                    each -> isComplete(start, keys, each == null ? Set.of() : keys));
            return answer == null ? Map.of() : Map.of(key, answer);
        }
        return retrier.await(
                start, () -> rosters.submit(keys, query), answers -> isComplete(start, keys, answers.keySet()));
    }

    /** Whether no stored roster is missing. Throws if waiting is useless, because a missing one does not fit into the heaps. */
    private boolean isComplete(long start, Set<Integer> keys, Set<Integer> answered) {
        if (answered.size() == keys.size() || !rosters.areStored()) {
            return true;
        }
        if (rosters.areOfApplication()) {
            int missing = keys.stream()
                    .filter(key -> !answered.contains(key))
                    .findAny()
                    .orElseThrow();
            String shortage = retrier.<@Nullable String>await(
                    start, () -> rosters.submit(missing, new FindHeapShortage()), any -> true);
            if (shortage != null) {
                throw new WorkersUnavailableException(shortage, null);
            }
        }
        return false;
    }

    /** Reads data outside the rosters, with the same retries as a query. */
    public <R extends @Nullable Object> R await(Supplier<CompletionStage<R>> call) {
        return retrier.await(nanoTime.getAsLong(), () -> Rosters.guarded(call), any -> true);
    }

    /** See {@link RequestRetrier#requireRetriable}. */
    void requireRetriable(Exception failure) {
        retrier.requireRetriable(failure);
    }
}
