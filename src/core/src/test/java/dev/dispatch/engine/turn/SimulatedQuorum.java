package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.membership.Heartbeat;
import dev.dispatch.engine.membership.Peers;
import dev.dispatch.engine.membership.Quorum;
import dev.dispatch.engine.registry.protocol.WorkerCommand.Retire;
import dev.dispatch.engine.store.InstanceTable.Identity;
import dev.dispatch.engine.store.InstanceTable.Voters;
import dev.dispatch.engine.store.SimulatedTable;
import dev.dispatch.engine.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/** Runs the real {@link Quorum} and {@link Heartbeat} of an instance, as {@link Candidacy} does. */
final class SimulatedQuorum implements Peers {
    private static final long BEAT_MILLIS = 1_000;
    private static final long ANSWER_SECONDS = 2;

    /** When the database last got a heartbeat. */
    long beatAt;

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final SimulatedInstance instance;
    private final Heartbeat heartbeat;
    private final Quorum quorum;
    private final SimulatedThread deciding;
    private final SimulatedThread beating;
    boolean hasResigned;
    private boolean isStopped;
    private boolean hasEnded;

    SimulatedQuorum(WorkerSimulation world, SimulatedInstance instance) {
        this.world = world;
        this.time = world.time;
        this.instance = instance;
        // Instances of one host see at once which of them have ended
        String host = world.hasOneHost ? "host" : instance.toString();
        Identity self = new Identity(
                instance.process,
                SimulatedTable.CLUSTER,
                Set.of(SimulatedStore.KIND),
                host,
                "",
                instance.process.getLeastSignificantBits());
        LongPredicate isRunning = pid -> world.cluster.all.stream()
                .anyMatch(center -> center.isAlive && center.process.getLeastSignificantBits() == pid);
        this.heartbeat =
                new Heartbeat(self, world.store.instances(instance, () -> beatAt = time.now()), isRunning, time::nanos);
        this.deciding = new SimulatedThread(time, instance::after, this::step);
        this.beating = new SimulatedThread(time, instance::spawn, this::beat);
        this.quorum = new Quorum(this, heartbeat, true, time::nanos, deciding::wake, beating::wake);
        beating.wake();
        deciding.wake();
    }

    private long step() {
        long pause = quorum.step();
        world.invariants.mandates.check(instance);
        return pause;
    }

    private long beat() {
        if (!isStopped) {
            heartbeat.beat();
            deciding.wake();
        } else if (!hasEnded) {
            try {
                heartbeat.end();
            } catch (StoreException e) {
                world.log("%s leaves its row: %s", instance, e);
            }
            hasEnded = true;
        }
        return BEAT_MILLIS;
    }

    Mandate mandate() {
        return quorum.mandate();
    }

    /** Plants a count against the last view: as long as most members stay, a lost one no longer counts. */
    void lost(SimulatedInstance other) {
        if (world.planted == WorkerSimulation.Bug.COUNT_AGAINST_LAST_VIEW
                && members().size() > 1) {
            var unused = quorum.answer(new Stance(other.process, 0, Voters.NONE, List.of(), Set.of(), false, true, 0));
        }
    }

    /** Resigns, and deletes the row. Blocks. */
    void stop() {
        time.await(done -> instance.after(0, () -> {
            hasResigned = true;
            var unused = quorum.resign().whenComplete((told, failure) -> done.run());
        }));
        isStopped = true;
        beating.wake();
        long end = time.now() + 5_000;
        time.sleepUntil(() -> hasEnded || time.now() > end);
    }

    @Override
    public Map<UUID, Peer> members() {
        return instance.side.peers;
    }

    @Override
    public CompletionStage<Stance> ask(UUID member, Stance own) {
        CompletableFuture<Stance> answer = new SimulatedAnswer<>(time, instance);
        instance.side.centers.stream()
                .filter(other -> other.id.equals(member) && !world.losesMessage())
                .forEach(other -> other.after(world.latency(), () -> {
                    if (other.side == instance.side) {
                        Stance stance =
                                Objects.requireNonNull(other.quorum).quorum.answer(own);
                        if (!world.losesMessage()) {
                            instance.after(world.latency(), () -> answer.complete(stance));
                        }
                    }
                }));
        return answer.orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public boolean isReplicated() {
        return members().size() == 1 || instance.side.partitions.stream().allMatch(each -> each.keeper != null);
    }

    @Override
    public boolean isMerging() {
        return instance.isMerging();
    }

    @Override
    public CompletionStage<?> retire(long term) {
        world.log("%s retires the rosters up to term %d", instance, term);
        return CompletableFuture.allOf(instance.side.partitions.stream()
                .map(partition -> instance.submit(partition.key, new Retire(term), asOf -> {}))
                .toArray(CompletableFuture[]::new));
    }
}
