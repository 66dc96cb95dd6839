package dev.dispatch.grid.registry;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.settings.DispatchProperties;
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
 * retried until its owner and backups acknowledge it, for ten seconds at most. A retried command keeps its id, so it is
 * executed once. Thread-safe.
 */
public abstract class RetryingClient implements RosterClient {
    public static final Duration RETRY_DELAY = Duration.ofMillis(20);

    protected final RequestRetrier retrier;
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
            answers.put(key, retrier.await(start, Objects.requireNonNull(sent.get(key)), repeat, Objects::nonNull));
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
            R answer = retrier.<@Nullable R>await(
                    start,
                    () -> rosters.submit(key, query),
                    each -> isComplete(start, keys, each == null ? Set.of() : keys));
            return answer == null ? Map.of() : Map.of(key, answer);
        }
        return retrier.await(
                start, () -> rosters.submit(keys, query), answers -> isComplete(start, keys, answers.keySet()));
    }

    /** Whether no stored roster is missing. */
    protected boolean isComplete(long start, Set<Integer> keys, Set<Integer> answered) {
        return answered.size() == keys.size() || !rosters.areStored();
    }
}
