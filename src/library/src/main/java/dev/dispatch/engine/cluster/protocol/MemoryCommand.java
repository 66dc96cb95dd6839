package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.model.WorkerRoster;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One copy of a caller's command for a roster without a store. As in a {@link DurableCommand}, the owner decides what
 * the backups run.
 */
public final class MemoryCommand
        implements EntryProcessor<Integer, WorkerRoster, @Nullable Integer>, HazelcastInstanceAware {
    private static final long serialVersionUID = 1;

    private final transient RosterCommand<Integer> command;
    private transient volatile @Nullable OwnerClocks clocks;
    private transient volatile @Nullable RosterCommand<Integer> backupCommand;

    public MemoryCommand(RosterCommand<Integer> command) {
        this.command = command;
    }

    public RosterCommand<Integer> command() {
        return command;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        clocks = OwnerClocks.of(member);
    }

    @Override
    public @Nullable Integer process(Map.Entry<Integer, @Nullable WorkerRoster> entry) {
        OwnerClocks owner = clocks;
        if (owner == null) {
            return null;
        }
        RosterCommand<Integer> timed = owner.stamp(command);
        Integer answer = timed.process(entry);
        backupCommand = answer == null ? null : timed.forBackups(answer);
        return answer;
    }

    @Override
    public @Nullable EntryProcessor<Integer, WorkerRoster, @Nullable Integer> getBackupProcessor() {
        return backupCommand;
    }
}
