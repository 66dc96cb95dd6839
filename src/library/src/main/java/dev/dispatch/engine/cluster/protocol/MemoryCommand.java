package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.shard.Shard;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One copy of a caller's command for a shard without a store. As in a {@link DurableCommand}, the owner decides what
 * the backups run, and answers in the code of {@link ShardCommand#answers}.
 */
public final class MemoryCommand implements EntryProcessor<Integer, Shard, @Nullable Integer>, HazelcastInstanceAware {
    private static final long serialVersionUID = 1;

    private final transient ShardCommand<?> command;
    private transient volatile @Nullable OwnerClocks clocks;
    private transient volatile ShardCommand.@Nullable Timed<?> backupCommand;

    public MemoryCommand(ShardCommand<?> command) {
        this.command = command;
    }

    public ShardCommand<?> command() {
        return command;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        clocks = OwnerClocks.of(member);
    }

    @Override
    public @Nullable Integer process(Map.Entry<Integer, @Nullable Shard> entry) {
        OwnerClocks owner = clocks;
        Shard shard = entry.getValue();
        backupCommand = null;
        return owner == null || shard == null ? null : execute(owner.stamp(command), shard);
    }

    private <A> int execute(ShardCommand.Timed<A> timed, Shard shard) {
        A answer = timed.run(shard);
        backupCommand = timed.forBackups(answer);
        return timed.command().answers().encode(answer);
    }

    @Override
    @SuppressWarnings("unchecked") // nobody reads the answer of a backup
    public @Nullable EntryProcessor<Integer, Shard, @Nullable Integer> getBackupProcessor() {
        return (EntryProcessor<Integer, Shard, @Nullable Integer>) (Object) backupCommand;
    }
}
