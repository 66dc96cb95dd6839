package dev.dispatch.engine.registry.protocol;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.roster.Roster;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries one copy of an update or a send to a roster without a store. Like a {@link Call}, it lets the owner's answer decide what the backups run.
 */
public final class RefusableOperation implements EntryProcessor<Integer, Roster, @Nullable Integer> {
    private static final long serialVersionUID = 1;

    private final transient RosterCommand<Integer> command;
    private transient volatile @Nullable RosterCommand<Integer> backupCommand;

    public RefusableOperation(RosterCommand<Integer> command) {
        this.command = command;
    }

    public RosterCommand<Integer> command() {
        return command;
    }

    @Override
    public @Nullable Integer process(Map.Entry<Integer, @Nullable Roster> entry) {
        Integer answer = command.process(entry);
        backupCommand = answer == null ? null : command.forBackups(answer);
        return answer;
    }

    @Override
    public @Nullable EntryProcessor<Integer, Roster, @Nullable Integer> getBackupProcessor() {
        return backupCommand;
    }
}
