package dev.dispatch.engine.turn;

import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.LocalInstance;
import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.cluster.Meters;
import dev.dispatch.engine.registry.ClusterWatch;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.RosterMerges;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.RosterQuery.Sweep;
import dev.dispatch.engine.registry.protocol.RosterQuery.SweepReport;
import dev.dispatch.engine.registry.protocol.WorkerCommand.ExchangeTurns;
import dev.dispatch.engine.registry.protocol.WorkerCommand.HandOut;
import dev.dispatch.engine.roster.Exchange;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.store.OutboxRelay;
import dev.dispatch.engine.turn.SimulatedCluster.Side;
import dev.dispatch.engine.turn.SimulatedWorkers.State;
import dev.dispatch.testing.TestSettings;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A process with a real {@link TurnLoop}. It stops as {@link KindRunner} does. */
final class SimulatedInstance {
    private static final DispatchProperties DEFAULTS = TestSettings.of();
    private static final DispatchProperties STORED =
            TestSettings.of("dispatch.store.acknowledge=stored", "dispatch.store.file=unused");

    private static final long DRAIN_MILLIS = 10_000;
    private static final long INTERRUPTION_MILLIS = 2_000;

    final UUID process;
    final WorkerKind<State> kind;
    final long startedAt;

    /** Seconds ahead or behind, in some schedules. */
    final InstantSource clock;

    /** A new one after a merge. */
    UUID id;

    Side side;

    /** Null in a schedule without a quorum. */
    @Nullable
    SimulatedQuorum quorum;

    boolean isAlive = true;
    boolean isLeaving;
    boolean hasDrained;
    boolean isStopped;
    long frozenUntil;
    long suspendedUntil;

    /** How often it has rejoined another side. */
    int merges;

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final TurnLoop<State> loop;
    private final SimulatedThread stepping;
    private final SimulatedThread watching;

    /** By token, as {@link SimulatedCluster#submit} tells it. */
    private final Map<Long, Long> handedOutAt = new HashMap<>();

    SimulatedInstance(WorkerSimulation world, Side side) {
        this.world = world;
        this.time = world.time;
        this.side = side;
        this.startedAt = time.now();
        this.process = world.newId();
        this.id = world.newId();
        int skew = world.random.nextInt(world.skewMillis + 1) - world.skewMillis / 2;
        this.clock = () -> Instant.ofEpochMilli(time.now() + skew);
        this.kind = world.workers.kind(this);
        this.stepping = new SimulatedThread(time, this::after, this::step);
        Rosters rosters = Stubs.of(
                Rosters.class,
                Map.of(
                        "own", none -> own(),
                        "sweep", none -> sweep(),
                        "exchange",
                                call -> exchange((Integer) call[0], (Exchange) call[1], (Exchange.Watcher) call[2])));
        ClusterWatch cluster = new ClusterWatch(client(rosters), clock, this::isSuspended);
        this.watching =
                new SimulatedThread(time, this::after, () -> isStopped ? DRAIN_MILLIS : Math.max(50, cluster.step()));
        this.loop = new TurnLoop<>(
                kind,
                client(rosters),
                cluster,
                () -> {},
                clock,
                thread -> spawn(world.random.nextInt(3), thread),
                List.of(),
                null,
                new KindMetrics(Meters.NONE, kind, () -> WorkerRoster.Count.NONE),
                failure -> {
                    if (!(failure instanceof TimeoutException)) {
                        time.fail(failure);
                    }
                });
        loop.simulate(stepping::wake);
        cluster.subscribe(loop::noticeChange);
    }

    /** Expected when it is a member. */
    void start() {
        quorum = world.hasQuorum ? new SimulatedQuorum(world, this) : null;
        world.store.start(this);
        loop.takeTurns();
        watching.wake();
    }

    private long step() {
        return isStopped ? DRAIN_MILLIS : loop.step();
    }

    /** A frozen instance is not asked, as it would notice the freeze too late. */
    Mandate mandate() {
        return quorum == null ? Mandate.ALWAYS : responds() ? quorum.mandate() : Mandate.PENDING;
    }

    void lost(SimulatedInstance other) {
        if (quorum != null) {
            quorum.lost(other);
        }
    }

    boolean isSuspended() {
        return time.now() < suspendedUntil;
    }

    boolean isMerging() {
        return isAlive
                && (!world.cluster.sides.contains(side)
                        || world.cluster.merging.stream().anyMatch(merge -> merge.from() == this));
    }

    RosterClient client(Rosters rosters) {
        LocalInstance self = Stubs.of(LocalInstance.class, Map.of("id", none -> id, "city", none -> ""));
        Instances centers = Stubs.of(
                Instances.class,
                Map.of(
                        "self",
                        none -> self,
                        "host",
                        none -> "",
                        "hostOf",
                        city -> city[0],
                        "process",
                        none -> process,
                        "processes",
                        none -> side.processes,
                        "present",
                        none -> side.peers.keySet(),
                        "isOutnumbered",
                        none -> side.isOutnumbered && !side.isUnaware,
                        "mandate",
                        none -> mandate(),
                        "areEnough",
                        none -> true));
        return new RosterClient(
                rosters,
                centers,
                Stubs.of(RosterMerges.class, Map.of("inProgress", none -> isMerging(), "started", none -> merges)),
                world.acknowledgesStored ? STORED : DEFAULTS,
                time::nanos,
                nanos -> {
                    time.sleep(5 * TimeUnit.NANOSECONDS.toMillis(nanos)); // each retry takes real time
                    awaitRunning();
                });
    }

    /** Its kind, for the relay of the outbox. */
    OutboxRelay.Kind relayed(Rosters rosters) {
        RosterClient client = client(rosters);
        return new RelayedKind<>(new KindWorkers<>(kind, client, clock), client, this::isSuspended);
    }

    /** See {@link SimulatedCluster#submit}. */
    <R extends @Nullable Object> CompletableFuture<R> submit(
            int key, EntryProcessor<Integer, Roster, R> command, LongConsumer answered) {
        CompletableFuture<R> answer = new SimulatedAnswer<>(time, this);
        world.cluster.submit(
                this,
                key,
                partition -> command,
                (result, asOf) -> {
                    answered.accept(asOf);
                    answer.complete(result);
                },
                () -> answer.completeExceptionally(new IndeterminateOperationStateException("Lost")));
        return answer;
    }

    long handedOutAt(RunningTurn<?> turn) {
        return Objects.requireNonNull(handedOutAt.get(turn.token()));
    }

    /** The keys of the rosters that live here. */
    Set<Integer> own() {
        Set<Integer> own = new TreeSet<>();
        side.partitions.stream().filter(each -> each.home == this).forEach(each -> own.add(each.key));
        return own;
    }

    private CompletionStage<Map<Integer, SweepReport>> sweep() {
        Map<Integer, SweepReport> reports = new HashMap<>();
        own().forEach(key -> reports.put(key, new Sweep(id).process(side.partitions.get(key).owner)));
        reports.values().removeIf(Objects::isNull); // not loaded yet
        return CompletableFuture.completedFuture(reports);
    }

    private CompletionStage<Exchange.Answer> exchange(int key, Exchange exchange, Exchange.Watcher watcher) {
        CompletableFuture<Exchange.Answer> answer = new CompletableFuture<>();
        HandOut[] received = new HandOut[1];
        world.cluster.submit(
                this,
                key,
                partition -> {
                    Exchange sent = world.tamper(exchange, partition);
                    received[0] = new HandOut(
                            new ExchangeTurns(partition.home == this ? sent : sent.fromElsewhere(), false), watcher);
                    return received[0];
                },
                (revoked, asOf) -> {
                    Exchange.Answer given = received[0].answer(revoked);
                    given.due()
                            .forEach(worker -> handedOutAt.put(
                                    WorkerInvariants.attempt(worker).token(), asOf));
                    answer.complete(given);
                },
                () -> {
                    answer.completeExceptionally(new TimeoutException());
                });
        return answer;
    }

    boolean isAwake() {
        return time.now() >= frozenUntil;
    }

    boolean responds() {
        return isAlive && isAwake();
    }

    /** Blocks a caller during a freeze, and throws a {@link CancellationException} if this instance has stopped. */
    void awaitRunning() {
        time.sleepUntil(this::isAwake);
        if (!isAlive || isStopped) {
            throw new CancellationException();
        }
    }

    /** Runs an action in this process: later if it is frozen, and never if it has ended. The action must not block. */
    void after(long millis, Runnable action) {
        time.briefly(
                millis,
                () -> time.when(this::isAwake, () -> {
                    if (isAlive) {
                        action.run();
                    }
                }));
    }

    /** The same for an action that may block. */
    void spawn(long millis, Runnable action) {
        time.after(millis, () -> {
            time.sleepUntil(this::isAwake);
            if (isAlive) {
                action.run();
            }
        });
    }

    /** Shuts down gracefully, and blocks until the process has ended. */
    void leave() {
        isLeaving = true;
        world.log("%s drains", this);
        loop.endTurns();
        if (!awaitDrained(DRAIN_MILLIS)) {
            loop.interruptTurns();
            awaitDrained(INTERRUPTION_MILLIS);
        }
        isStopped = true;
        hasDrained = isAlive && loop.haveTurnsEnded() && !mandate().isDenied();
        world.invariants.stopped(this);
        world.store.flush(this);
        if (quorum != null && isAlive) {
            quorum.stop();
        }
        time.sleep(world.random.nextInt(300));
        world.cluster.leave(this);
    }

    private boolean awaitDrained(long millis) {
        long end = time.now() + millis;
        time.sleepUntil(() -> isAwake() && (loop.haveTurnsEnded() || time.now() >= end || !isAlive));
        return loop.haveTurnsEnded();
    }

    @Override
    public String toString() {
        return process.toString().substring(0, 4);
    }
}
