package dev.dispatch.simulation;

import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.partition.NoDataMemberInClusterException;
import dev.dispatch.engine.cluster.member.transport.BackupPolicy;
import dev.dispatch.engine.cluster.member.transport.Deferrable;
import dev.dispatch.engine.cluster.protocol.DurableCommand;
import dev.dispatch.engine.cluster.protocol.MemoryCommand;
import dev.dispatch.engine.cluster.protocol.PollOperation;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.protocol.SendCommand;
import dev.dispatch.engine.cluster.protocol.ShardOperation;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.outbox.ApplyOutbox;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An operation on a shard, as Hazelcast runs it: at the owner, then at the backup. An operation that fails may have
 * run, or may still run.
 */
final class SimulatedInvocation<R extends @Nullable Object> {

    private static final int BACKUP_TIMEOUT_MILLIS = 5_000;
    private static final int MAX_RETRY_MILLIS = 500;

    final CompletableFuture<R> answer;

    private final WorkerSimulation world;
    private final SimulatedMember caller;
    private final int key;
    private final EntryProcessor<Integer, Shard, R> processor;

    private @Nullable SimulatedMember target;
    private int retryMillis = 2;
    private int missingResponses = 1;

    SimulatedInvocation(
            WorkerSimulation world, SimulatedMember caller, int key, EntryProcessor<Integer, Shard, R> processor) {
        this.world = world;
        this.caller = caller;
        this.key = key;
        this.processor = processor;
        this.answer = new SimulatedAnswer<>(caller.instance);
        caller.invocations.add(this);
        send();
    }

    private void send() {
        SimulatedMember owner = caller.view.owner(key);
        target = owner;
        if (answer.isDone()) {
            return;
        }
        if (caller.view.dataMembers().isEmpty()) {
            fail(new NoDataMemberInClusterException("Only lite members"));
        } else if (owner == null) {
            retry();
        } else if (world.faults.strikes(Fault.DELAYED_SENDS)) {
            world.log("%s delays %s", caller, this);
            caller.instance.after(
                    world.faults.delay(processor instanceof DurableCommand),
                    () -> caller.send(owner, () -> arrive(owner)));
        } else {
            caller.send(owner, () -> arrive(owner));
        }
    }

    private void retry() {
        target = null;
        retryMillis = Math.min(MAX_RETRY_MILLIS, 2 * retryMillis);
        caller.instance.after(retryMillis, this::send);
    }

    private void arrive(SimulatedMember owner) {
        if (owner.view.owner(key) != owner || !owner.view.has(caller)) {
            owner.send(caller, this::retry);
            return;
        }
        SimulatedReplica replica = owner.replicas[key];
        EntryProcessor<Integer, Shard, R> received =
                world.bug.tamper(received(processor, owner), owner, replica, world.messageBugs);
        if (received instanceof Deferrable deferrable && deferrable.canWait()) {
            deferrable.requestSuccessor(key); // the deferral itself keeps the order, so it is like a slow network
        }
        if (received instanceof ReadOnly) {
            respond(owner, received.process(replica.entry));
            return;
        }
        Shard present = replica.shard();
        List<WorkerSnapshot> before = replica.workers();
        WaitChecker waits = new WaitChecker(world, present, before);
        R result = world.journals.process(received, replica);
        world.messages.ran(command(), replica);
        world.log(
                "%s runs %s: %s",
                owner,
                this,
                result instanceof long[] || result instanceof ApplyOutbox.Results || result instanceof ShardCheckpoint
                        ? ""
                        : result);
        if (received instanceof ShardOperation.MergeShard merge) {
            world.replicas.merged(Objects.requireNonNullElse(present, merge.other()), merge.other(), replica.workers());
        } else {
            world.turns.changed(owner, before, replica.workers());
            waits.check(replica.shard());
        }
        if (received instanceof PollOperation handOut && present != null && !world.scenario.hasStore()) {
            world.replicas.checkVersion(handOut.command().poll(), before, present);
        }
        EntryProcessor<Integer, Shard, R> replay =
                world.messageBugs.tamperBackup(received.getBackupProcessor(), command());
        SimulatedMember backup = owner.view.backup(key);
        if (replay == null || backup == null) {
            respond(owner, result);
        } else {
            replicate(owner, backup, received(replay, backup), result, BackupPolicy.awaitsBackups(received));
        }
    }

    /** What serialization does: each member gets its own copy of a shard. */
    @SuppressWarnings("unchecked") // the copy has the same type
    private EntryProcessor<Integer, Shard, R> received(EntryProcessor<Integer, Shard, R> sent, SimulatedMember member) {
        if (sent instanceof HazelcastInstanceAware aware) {
            aware.setHazelcastInstance(member.instance.hazelcast);
        }
        return sent instanceof ShardOperation.LoadShard load
                ? (EntryProcessor<Integer, Shard, R>) new ShardOperation.LoadShard(SimulatedReplica.copy(load.loaded()))
                : sent;
    }

    private void replicate(
            SimulatedMember owner,
            SimulatedMember backup,
            EntryProcessor<Integer, Shard, R> replay,
            R result,
            boolean isAwaited) {
        long version = ++owner.replicas[key].version;
        missingResponses += isAwaited ? 1 : 0;
        respond(owner, result);
        Runnable send = () -> owner.send(backup, () -> {
            SimulatedReplica replica = backup.replicas[key];
            if (backup.view.backup(key) == backup && backup.view.has(owner) && version > replica.version) {
                if (version > replica.version + 1) {
                    world.log("%s applies %s after a gap", backup, this);
                    replica.hasGap = true;
                    world.cluster.hadGap = true;
                    replica.isComplete = false;
                }
                replica.version = version;
                boolean mustKeep = world.messages.isNewAndAccepted(command(), result, replica);
                world.journals.process(replay, replica);
                if (mustKeep) {
                    world.messages.checkKept((SendCommand.Send) command(), replica);
                }
                if (isAwaited) {
                    respond(backup, result);
                }
            }
        });
        if (!world.faults.strikes(Fault.LOST_BACKUPS)) {
            send.run();
        } else if (world.random.nextBoolean()) {
            owner.instance.after(world.faults.delay(false), send);
        }
        caller.instance.after(BACKUP_TIMEOUT_MILLIS, this::failAsIndeterminate);
    }

    private void respond(SimulatedMember replica, R result) {
        replica.send(caller, () -> {
            if (--missingResponses == 0) {
                caller.invocations.remove(this);
                answer.complete(result);
            }
        });
    }

    /** Called after each change of the caller's view. */
    void checkTarget() {
        if (target != null && !caller.view.has(target)) {
            if (processor instanceof ReadOnly) {
                retry();
            } else {
                failAsIndeterminate();
            }
        }
    }

    private void failAsIndeterminate() {
        if (!answer.isDone()) {
            fail(new IndeterminateOperationStateException("No answer"));
        }
    }

    void fail(RuntimeException cause) {
        caller.invocations.remove(this);
        answer.completeExceptionally(cause);
    }

    private Object command() {
        return processor instanceof DurableCommand durable
                ? durable.request().command()
                : processor instanceof MemoryCommand inMemory ? inMemory.command() : processor;
    }

    @Override
    public String toString() {
        Object command = command();
        return "%s of %s for shard %d"
                .formatted(
                        command instanceof SaveCommand.Compare
                                ? command
                                : command instanceof SendCommand.Send send
                                        ? "Send m" + world.senders.find(send.message()).number
                                        : command.getClass().getSimpleName(),
                        caller,
                        key);
    }
}
