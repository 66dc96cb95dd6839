package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.member.transport.BackupPolicy;
import dev.dispatch.engine.cluster.member.transport.Deferrable;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.settings.DispatchProperties.Acknowledge;
import java.util.Map.Entry;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One copy of a caller's command for a stored shard. The owner decides whether it runs, and the backups replay only
 * what has run.
 */
public final class DurableCommand
        implements EntryProcessor<Integer, Shard, DurableCommand.Reply>,
                HazelcastInstanceAware,
                Deferrable,
                BackupPolicy {

    private static final long serialVersionUID = 1;

    /**
     * What the caller sends. A shard forgets the ids of commands when it is loaded again, and also after some time. It
     * could not deduplicate a copy that arrives after that, so it refuses a copy with another load or an expired
     * deadline.
     *
     * @param load the {@linkplain SaveLog#loadId load} that the shard must come from
     * @param deadline in the time of the cluster
     * @param since see {@link Permit#since}
     * @param caller the process that gets an {@link Acknowledgment} with the {@code ticket}
     */
    public record Request(
            String kind,
            ShardCommand<?> command,
            Acknowledge acknowledge,
            long load,
            long deadline,
            long since,
            UUID caller,
            long ticket) {}

    /** What the owner has done with a copy. */
    public enum Status {
        /** Has not run: the owner may not act, or has yet to load or compare the shard. */
        NOT_READY,
        /** Has not run: the shard comes from another load. */
        OTHER_LOAD,
        /**
         * Has not run: the deadline has passed, the shard does not fit into the heap, or the store is away and the
         * caller insists on it.
         */
        REFUSED,
        /** Has run, and needs no save. */
        REPLICATED,
        /** Has run, and an acknowledgment follows the save. */
        SAVING,
        /** Has run, but the store is away. */
        NOT_DURABLE
    }

    /**
     * What the owner answers.
     *
     * @param answer of the command, if it has run; see {@link ShardCommand#answers}
     * @param load of the shard, if that is not the expected one
     * @param reason of a refusal; else empty
     */
    public record Reply(Status status, int answer, long load, String reason) {}

    private final transient Request request;
    private transient volatile @Nullable Committer committer;
    private transient volatile @Nullable OwnerClocks clocks;
    private transient volatile ShardCommand.@Nullable Timed<?> backupCommand;
    private transient volatile boolean awaitsSave;
    private transient volatile boolean isDeferred;

    public DurableCommand(Request request) {
        this.request = request;
    }

    public Request request() {
        return request;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        committer = Committer.of(member);
        clocks = OwnerClocks.of(member);
        isDeferred = false; // the same object is sent again if its shard has migrated meanwhile
    }

    /** A command that waits for a save runs together with the checkpoint of that save. */
    @Override
    public boolean canWait() {
        Committer owner = committer;
        return owner != null
                && request.acknowledge() != Acknowledge.MEMORY
                && request.command().awaitsStore()
                && request.load() != 0
                && owner.outage() == null
                && !skipsSilentStore(owner)
                && owner.instances().gate().permit().isGranted();
    }

    @Override
    public void requestSuccessor(int shard) {
        isDeferred = true;
        Objects.requireNonNull(committer).requestSave(request.kind(), shard);
    }

    @Override
    public Reply process(Entry<Integer, @Nullable Shard> entry) {
        Committer owner = committer;
        String shortage = owner != null && entry.getValue() == null ? owner.heapShortage() : null;
        if (shortage != null) {
            return new Reply(Status.REFUSED, 0, 0, shortage);
        }
        Shard shard = entry.getValue();
        if (owner == null
                || shard == null
                || !isReady(shard, owner.instances().gate().permit())
                || mayMissLastSave(owner.instances())) {
            return new Reply(Status.NOT_READY, 0, 0, "");
        }
        if (shard.saveLog().loadId() != request.load()) {
            return new Reply(Status.OTHER_LOAD, 0, shard.saveLog().loadId(), "");
        }
        ShardCommand.Timed<?> command = Objects.requireNonNull(clocks).stamp(request.command());
        if (command.clusterTime() > request.deadline()) {
            return new Reply(Status.REFUSED, 0, 0, "The call has arrived too late");
        }
        if (request.acknowledge() == Acknowledge.MEMORY) {
            return ran(Status.REPLICATED, execute(command, shard));
        }
        String outage = owner.outage();
        if (outage != null && request.acknowledge() == Acknowledge.STORED) {
            return new Reply(Status.REFUSED, 0, 0, outage);
        }
        if (outage != null || skipsSilentStore(owner)) {
            return ran(Status.NOT_DURABLE, execute(command, shard));
        }
        if (!request.command().awaitsStore()) {
            return ran(Status.REPLICATED, execute(command, shard));
        }
        int answer = execute(command.awaited(), shard);
        if (isConflict(request.command(), answer)) {
            return ran(Status.REPLICATED, answer);
        }
        shard.saveLog().addWaitingCaller(request.caller(), request.ticket(), request.command()::affectedNames);
        if (!isDeferred) {
            owner.requestSave(request.kind(), entry.getKey());
        }
        awaitsSave = true;
        return ran(Status.SAVING, answer);
    }

    /**
     * A listener after a commit may itself block the store. It must go on before the silence counts as an outage, which
     * would refuse all other callers.
     */
    private boolean skipsSilentStore(Committer owner) {
        return request.acknowledge() == Acknowledge.PREFER_STORED && owner.isSilent();
    }

    /**
     * The shard must have been compared since the last loss of an instance. The caller may know of that loss before the
     * owner does.
     */
    private boolean isReady(Shard shard, Permit permit) {
        return permit.isGranted() && shard.isComparedIn(Math.max(permit.since(), request.since()));
    }

    /** Any other caller takes over the shards of a leaving owner, or covers them with its own last save. */
    private boolean mayMissLastSave(Instances instances) {
        return instances.self().state() == Instance.State.LEAVING && instances.isCallerOnly(request.caller());
    }

    private <A> int execute(ShardCommand.Timed<A> timed, Shard shard) {
        A answer = timed.run(shard);
        backupCommand = timed.forBackups(answer);
        return timed.command().answers().encode(answer);
    }

    private static <A> boolean isConflict(ShardCommand<A> command, int answer) {
        return command.isConflict(command.answers().decode(answer));
    }

    private static Reply ran(Status status, int answer) {
        return new Reply(status, answer, 0, "");
    }

    /** Hazelcast asks after {@link #process}. */
    @Override
    @SuppressWarnings("unchecked") // nobody reads the answer of a backup
    public @Nullable EntryProcessor<Integer, Shard, Reply> getBackupProcessor() {
        return (EntryProcessor<Integer, Shard, Reply>) (Object) backupCommand;
    }

    /**
     * A command that waits for a save does not wait for the backups too, because the store keeps the change. If a
     * backup misses the change and later becomes the owner, its version differs from the stored version, so the shard
     * is loaded again.
     */
    @Override
    public boolean awaitsBackups() {
        return !awaitsSave;
    }
}
