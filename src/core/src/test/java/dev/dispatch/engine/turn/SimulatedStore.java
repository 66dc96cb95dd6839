package dev.dispatch.engine.turn;

import static dev.dispatch.engine.turn.WorkerInvariants.task;

import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.Meters;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.RosterCommand.MarkSaved;
import dev.dispatch.engine.registry.protocol.RosterQuery.FindUnsaved;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Holds;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.store.InstanceTable;
import dev.dispatch.engine.store.OutboxRelay;
import dev.dispatch.engine.store.RosterId;
import dev.dispatch.engine.store.SimulatedTable;
import dev.dispatch.engine.store.StoreException;
import dev.dispatch.engine.store.StoreLoop;
import dev.dispatch.engine.store.StoreStatus;
import dev.dispatch.engine.store.StoreTable;
import dev.dispatch.engine.turn.SimulatedCluster.Partition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.util.ErrorHandler;

/** Runs the real {@link StoreLoop} of each instance on the real table, with a database that is slow or away at times. */
final class SimulatedStore implements AutoCloseable {
    static final String KIND = "simulated";
    private static final String AWAY = "The simulated store is away";
    private static final long FLUSH_MILLIS = 15_000;
    private static final long TIMEOUT_MILLIS = 5_000;

    /** Longer than in the product, because each step takes real time. */
    private static final long MIN_PAUSE_MILLIS = 100;

    long awayUntil;
    long slowUntil;

    private final WorkerSimulation world;
    private final VirtualTime time;
    final SimulatedTable table = new SimulatedTable();

    /** Completes when an instance has saved its rest. */
    private final Map<SimulatedInstance, CompletableFuture<Boolean>> flushed = new HashMap<>();

    private final Map<SimulatedInstance, StoreLoop> loops = new HashMap<>();

    SimulatedStore(WorkerSimulation world) {
        this.world = world;
        this.time = world.time;
    }

    @Nullable
    WorkerSnapshot row(String name) {
        return table.row(new RosterId(KIND, world.key(name)), name);
    }

    /** Loads and saves the rosters of an instance until it stops. */
    void start(SimulatedInstance instance) {
        StoreStatus status = new StoreStatus(Meters.NONE);
        ErrorHandler failures = failure -> {
            if (!(failure.getCause() instanceof TimeoutException
                    || failure.getCause() instanceof IndeterminateOperationStateException)) {
                time.fail(failure);
            }
        };
        StoreTable connected = table.connect(
                () -> delay(instance),
                () -> world.invariants.mandates.saved(instance),
                instance::mandate,
                world.planted == WorkerSimulation.Bug.DELETE_BEFORE_SAVE,
                world.planted == WorkerSimulation.Bug.SAVE_WITHOUT_EPOCH);
        StoreLoop loop = new StoreLoop(connected, status, failures, instance.clock, time::nanos);
        Rosters rosters = rosters(instance);
        loop.serve(Map.of(KIND, rosters), world.settings.awaitStore() || world.acknowledgesStored);
        loop.relay(new OutboxRelay(connected.database(), Map.of(KIND, instance.relayed(rosters)), instance.clock));
        loops.put(instance, loop);
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        flushed.put(instance, done);
        instance.spawn(0, () -> step(instance, loop, status, done));
    }

    private void step(SimulatedInstance instance, StoreLoop loop, StoreStatus status, CompletableFuture<Boolean> done) {
        long pause = loop.step(instance.isStopped);
        String failure = status.failure();
        Assert.state(failure == null || failure.equals(AWAY), () -> String.valueOf(failure));
        if (pause == StoreLoop.DONE) {
            done.complete(true);
        } else {
            instance.spawn(
                    pause == 0 ? 0 : Math.max(pause, MIN_PAUSE_MILLIS), () -> step(instance, loop, status, done));
        }
    }

    /** Most statements of a heartbeat take no time in a sound database, which saves real time. */
    InstanceTable instances(SimulatedInstance instance, LongSupplier now) {
        return table.instances(
                () -> {
                    if (time.now() < Math.max(awayUntil, slowUntil)
                            || !instance.side.hasDatabase
                            || world.random.nextInt(4) == 0) {
                        delay(instance);
                    }
                },
                now);
    }

    void wake(SimulatedInstance instance) {
        Objects.requireNonNull(loops.get(instance)).wake();
    }

    /** Blocks until an instance that stops has saved its rest, or gives up. */
    void flush(SimulatedInstance instance) {
        time.await(done -> {
            time.briefly(FLUSH_MILLIS, done);
            var unused = Objects.requireNonNull(flushed.get(instance)).thenRun(done);
        });
    }

    /** A database that is away hangs, or refuses the connection. */
    private void delay(SimulatedInstance instance) {
        if (time.now() < awayUntil && world.random.nextInt(4) > 0) {
            throw new StoreException(AWAY, false);
        }
        long millis = Math.max(0, awayUntil - time.now()) + world.random.nextInt(time.now() < slowUntil ? 2_000 : 10);
        time.await(done -> instance.after(millis, done));
        if (!instance.side.hasDatabase) {
            time.await(done -> instance.after(world.random.nextBoolean() ? 0 : TIMEOUT_MILLIS, done));
            throw new StoreException(AWAY, false);
        }
    }

    @SuppressWarnings({"unchecked", "FutureReturnValueIgnored"}) // the stub returns them
    private Rosters rosters(SimulatedInstance instance) {
        return Stubs.of(
                Rosters.class,
                Map.of(
                        "own",
                        none -> instance.own(),
                        "all",
                        none -> IntStream.range(0, instance.side.partitions.size())
                                .boxed()
                                .collect(Collectors.toSet()),
                        "copy",
                        call -> submit(instance, (int) call[0], new Copy())
                                .join()
                                .orElse(null),
                        "findUnsaved",
                        call -> findUnsaved(instance, (Set<Integer>) call[0], new FindUnsaved((int) call[1])),
                        "load",
                        call -> submit(instance, (int) call[0], new SimulatedCluster.Load((Roster) call[1])),
                        "submit",
                        call -> submit(instance, (int) call[0], (EntryProcessor<Integer, Roster, ?>) call[1]),
                        "markSaved",
                        call -> submit(
                                instance,
                                (int) call[0],
                                WorkerCommand.InTerm.of(
                                        (long) call[1],
                                        new MarkSaved(instance.id, (long) call[2], (boolean) call[3])))));
    }

    private record Copy() implements EntryProcessor<Integer, Roster, Optional<Roster>>, ReadOnly {
        @Override
        public Optional<Roster> process(Map.Entry<Integer, Roster> replica) {
            return Optional.ofNullable(SimulatedCluster.copy(replica.getValue()));
        }
    }

    /** Own rosters answer at once, which saves real time. */
    private CompletableFuture<Map<Integer, UnsavedChanges>> findUnsaved(
            SimulatedInstance instance, Set<Integer> keys, FindUnsaved query) {
        Map<Integer, UnsavedChanges> answers = new TreeMap<>();
        for (int key : new TreeSet<>(keys)) {
            Partition partition = instance.side.partitions.get(key);
            UnsavedChanges changes = partition.home == instance
                    ? query.process(partition.owner)
                    : submit(instance, key, query).join();
            if (changes != null) {
                answers.put(
                        key,
                        world.planted == WorkerSimulation.Bug.RECEIPT_IS_LOST
                                ? changes.with(changes.workers(), List.of())
                                : changes);
            }
        }
        return CompletableFuture.completedFuture(answers);
    }

    private <R extends @Nullable Object> CompletableFuture<R> submit(
            SimulatedInstance instance, int key, EntryProcessor<Integer, Roster, R> command) {
        return instance.submit(key, command, asOf -> {});
    }

    @Override
    public void close() {
        table.close();
    }

    /** The table has no columns for attempts, holds and losses. */
    static WorkerEntry withoutAttempt(WorkerEntry task) {
        return new WorkerEntry(
                task.state(),
                task.version(),
                task.lastDueAt(),
                task.tookMillis(),
                Holds.NONE,
                task.runs(),
                task.paused(),
                0,
                task.failure(),
                null,
                task.schedule(),
                task.plannedAt(),
                task.edit(),
                task.term(),
                task.history());
    }
}
