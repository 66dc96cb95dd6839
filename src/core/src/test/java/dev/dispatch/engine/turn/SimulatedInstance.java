package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.LocalInstance;
import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.cluster.Meters;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.RosterMerges;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.RosterQuery.Sweep;
import dev.dispatch.engine.registry.protocol.RosterQuery.SweepReport;
import dev.dispatch.engine.registry.protocol.WorkerCommand.ExchangeTurns;
import dev.dispatch.engine.registry.protocol.WorkerCommand.HandOut;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.store.OutboxRelay;
import dev.dispatch.engine.turn.SimulatedCluster.Side;
import dev.dispatch.engine.turn.SimulatedWorkers.State;
import dev.dispatch.testing.TestSettings;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** A process with a real {@link TurnLoop}. It stops as {@link KindRunner} does. */
final class SimulatedInstance {
    private static final DispatchProperties DEFAULTS = TestSettings.of();

    private static final long DRAIN_MILLIS = 10_000;
    private static final long INTERRUPTION_MILLIS = 2_000;

    final UUID process;
    final WorkerKind<State> kind;
    final long startedAt;

    /** A new one after a merge. */
    UUID id;

    Side side;
    boolean isAlive = true;
    boolean isLeaving;
    boolean hasDrained;
    boolean isStopped;
    long frozenUntil;
    long suspendedUntil;

    /** How many of its rosters it has yet to merge. */
    int unmerged;

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final TurnLoop<State> loop;
    private long stepAt = Roster.NEVER;

    SimulatedInstance(WorkerSimulation world, Side side) {
        this.world = world;
        this.time = world.time;
        this.side = side;
        this.startedAt = time.now();
        this.process = world.newId();
        this.id = world.newId();
        this.kind = world.workers.kind(this);
        this.loop = new TurnLoop<>(
                kind,
                client(),
                () -> time.now() < suspendedUntil,
                () -> Instant.ofEpochMilli(time.now()),
                thread -> after(world.random.nextInt(3), () -> {
                    thread.run();
                    stepIn(0);
                }),
                List.of(),
                null,
                new KindMetrics(Meters.NONE, kind, () -> WorkerRoster.Count.NONE),
                failure -> {
                    if (!(failure instanceof TimeoutException)) {
                        time.fail(failure);
                    }
                });
        loop.takeTurns();
        stepIn(0);
    }

    private RosterClient client() {
        LocalInstance self = Stubs.of(LocalInstance.class, Map.of("id", none -> id, "city", none -> ""));
        Instances centers = Stubs.of(
                Instances.class,
                Map.of(
                        "self",
                        none -> self,
                        "process",
                        none -> process,
                        "processes",
                        none -> side.processes,
                        "isOutnumbered",
                        none -> side.isOutnumbered,
                        "mandate",
                        none -> Mandate.ALWAYS,
                        "areEnough",
                        none -> true));
        Rosters rosters = Stubs.of(
                Rosters.class,
                Map.of(
                        "own", none -> own(),
                        "sweep", none -> sweep(),
                        "exchange", call -> exchange((Integer) call[0], (WorkerRoster.Exchange) call[1])));
        RosterMerges merges = Stubs.of(RosterMerges.class, Map.of("inProgress", none -> unmerged > 0));
        return new RosterClient(rosters, centers, merges, DEFAULTS);
    }

    /** Its kind, for the relay of the outbox. */
    OutboxRelay.Kind relayed(Rosters rosters) {
        RosterClient client = client();
        return new RelayedKind<>(
                new KindWorkers<>(kind, client, () -> Instant.ofEpochMilli(time.now())),
                new RosterClient(rosters, client.instances(), client.merges(), DEFAULTS),
                () -> time.now() < suspendedUntil,
                key -> {
                    loop.wake(key);
                    stepIn(0);
                });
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

    private CompletionStage<WorkerRoster.Answer> exchange(int key, WorkerRoster.Exchange exchange) {
        CompletableFuture<WorkerRoster.Answer> answer = new CompletableFuture<>();
        HandOut[] received = new HandOut[1];
        world.cluster.submit(
                this,
                key,
                partition -> {
                    WorkerRoster.Exchange sent = world.tamper(exchange, partition);
                    received[0] =
                            new HandOut(new ExchangeTurns(partition.home == this ? sent : sent.fromElsewhere(), false));
                    return received[0];
                },
                revoked -> {
                    answer.complete(received[0].answer(revoked));
                    stepIn(0);
                },
                () -> {
                    answer.completeExceptionally(new TimeoutException());
                    stepIn(0);
                });
        return answer;
    }

    private void stepIn(long millis) {
        long at = time.now() + millis;
        if (at < stepAt) {
            stepAt = at;
            after(millis, () -> {
                if (stepAt == at && !isStopped) {
                    stepAt = Roster.NEVER;
                    stepIn(loop.step());
                }
            });
        }
    }

    boolean isAwake() {
        return time.now() >= frozenUntil;
    }

    boolean responds() {
        return isAlive && isAwake();
    }

    /** Runs an action in this process: later if it is frozen, and never if it has ended. */
    void after(long millis, Runnable action) {
        time.after(
                millis,
                () -> time.when(this::isAwake, () -> {
                    if (isAlive) {
                        action.run();
                    }
                }));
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
        hasDrained = isAlive && loop.haveTurnsEnded();
        world.invariants.stopped(this);
        world.store.flush(this);
        time.sleep(world.random.nextInt(300));
        world.cluster.leave(this);
    }

    private boolean awaitDrained(long millis) {
        stepIn(0);
        long end = time.now() + millis;
        time.sleepUntil(() -> isAwake() && (loop.haveTurnsEnded() || time.now() >= end || !isAlive));
        return loop.haveTurnsEnded();
    }

    @Override
    public String toString() {
        return process.toString().substring(0, 4);
    }
}
