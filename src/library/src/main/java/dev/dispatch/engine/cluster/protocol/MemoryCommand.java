package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.model.WorkerRoster;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One copy of a caller's command for a roster without a store. As in a {@link DurableCommand}, the owner decides what
 * the backups run, and answers in the code of {@link RosterCommand#answers}.
 */
public final class MemoryCommand
        implements EntryProcessor<Integer, WorkerRoster, @Nullable Integer>, HazelcastInstanceAware {
    private static final long serialVersionUID = 1;

    private final transient RosterCommand<?> command;
    private transient volatile @Nullable OwnerClocks clocks;
    private transient volatile @Nullable RosterCommand<?> backupCommand;

    public MemoryCommand(RosterCommand<?> command) {
        this.command = command;
    }

    public RosterCommand<?> command() {
        return command;
    }

    @Override
    public void setHazelcastInstance(HazelcastInstance member) {
        clocks = OwnerClocks.of(member);
    }

    @Override
    public @Nullable Integer process(Map.Entry<Integer, @Nullable WorkerRoster> entry) {
        OwnerClocks owner = clocks;
        WorkerRoster roster = entry.getValue();
        backupCommand = null;
        return owner == null || roster == null ? null : execute(owner.stamp(command), roster);
    }

    private <A> int execute(RosterCommand<A> timed, WorkerRoster roster) {
        A answer = timed.run(roster);
        backupCommand = timed.forBackups(answer);
        return timed.answers().encode(answer);
    }

    @Override
    @SuppressWarnings("unchecked") // nobody reads the answer of a backup
    public @Nullable EntryProcessor<Integer, WorkerRoster, @Nullable Integer> getBackupProcessor() {
        return (EntryProcessor<Integer, WorkerRoster, @Nullable Integer>) (Object) backupCommand;
    }
}
