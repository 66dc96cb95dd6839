package dev.dispatch.engine.registry.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.roster.Kind;
import dev.dispatch.engine.roster.MembershipView;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.TurnReport;
import dev.dispatch.engine.roster.WorkerLookup;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.List;
import java.util.Map.Entry;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A change of a roster, executed by its owner and replayed by its backups. If the roster does not exist yet, it does nothing, and
 * answers null. Several partition threads may share one instance, and it may arrive before the application context is ready, so it has no
 * mutable state and looks up no beans.
 */
public interface RosterCommand<R> extends EntryProcessor<Integer, Roster, @Nullable R> {
    R run(Roster roster);

    @Override
    default @Nullable R process(Entry<Integer, @Nullable Roster> entry) {
        Roster roster = entry.getValue();
        // changed in place: the map holds the object itself, so setting it again is not needed
        return roster == null ? null : run(roster);
    }

    /**
     * A beat as its center sends it. If it runs at another center, the roster has moved there since, and it does nothing. Backups
     * replay it as {@link TakeTurns}.
     */
    final class Beat implements EntryProcessor<Integer, Roster, @Nullable TurnReport>, HazelcastInstanceAware {
        private static final long serialVersionUID = 1;

        private final transient TakeTurns command;
        // partition threads that share this instance set the same value
        private transient volatile boolean late;

        public Beat(TakeTurns command) {
            this.command = command;
        }

        public TakeTurns command() {
            return command;
        }

        @Override
        public void setHazelcastInstance(HazelcastInstance hazelcast) {
            runAt(hazelcast.getCluster().getLocalMember().getUuid());
        }

        /** Sets the id of the center where this beat runs. */
        public void runAt(UUID center) {
            late = !command.here().centerId().equals(center);
        }

        @Override
        public @Nullable TurnReport process(Entry<Integer, @Nullable Roster> entry) {
            return late ? null : command.process(entry);
        }

        @Override
        public @Nullable EntryProcessor<Integer, Roster, @Nullable TurnReport> getBackupProcessor() {
            return late ? null : command;
        }
    }

    /**
     * One beat of the owner of a roster.
     *
     * @param creates whether it creates rosters that do not exist yet; false if they are loaded from a store
     */
    record TakeTurns(Placement here, @Nullable MembershipView members, Kind<?> kind, boolean creates)
            implements RosterCommand<TurnReport> {
        @Override
        public @Nullable TurnReport process(Entry<Integer, @Nullable Roster> entry) {
            if (creates && entry.getValue() == null) {
                entry.setValue(new Roster(kind.states()));
            }
            return RosterCommand.super.process(entry);
        }

        @Override
        public TurnReport run(Roster roster) {
            return roster.takeTurns(here, members, kind);
        }
    }

    /** Enlists workers in a roster, and answers how many had a free name. */
    record Enlist(UUID command, List<String> names, long now, Kind<?> kind) implements RosterCommand<Integer> {
        @Override
        public Integer run(Roster roster) {
            return roster.enlist(command, names, now, kind);
        }
    }

    /** Enlists one worker, and answers its state; no worker if the name is taken. */
    record EnlistOne(UUID command, String name, long now, Kind<?> kind) implements RosterCommand<WorkerLookup> {
        @Override
        public WorkerLookup run(Roster roster) {
            if (roster.enlist(command, List.of(name), now, kind) == 0) {
                return WorkerLookup.UNKNOWN;
            }
            WorkerSnapshot worker = roster.find(name);
            // null if it has ended since the first answer
            return new WorkerLookup(
                    worker == null ? WorkerSnapshot.enlisted(name, now, kind) : worker, null, List.of());
        }
    }

    /** Renews the answers to commands of a batch, and answers their sum: how many workers of the batch have been enlisted. */
    record RenewBatch(List<UUID> commands, long now) implements RosterCommand<Integer> {
        @Override
        public Integer run(Roster roster) {
            return roster.renew(commands, now);
        }
    }

    /** Terminates the selected workers of a roster, and answers how many there were. */
    record Terminate(UUID command, WorkerSelection selection, long now) implements RosterCommand<Integer> {
        @Override
        public Integer run(Roster roster) {
            return roster.terminate(command, selection, now);
        }
    }

    /** Creates a roster from the store, unless it exists; answers whether it did. */
    record LoadRoster(Roster loaded) implements EntryProcessor<Integer, Roster, Boolean> {
        @Override
        public Boolean process(Entry<Integer, @Nullable Roster> entry) {
            boolean missing = entry.getValue() == null;
            if (missing) {
                entry.setValue(loaded);
            }
            return missing;
        }
    }

    /**
     * Merges a roster of the other half of a split into the present one. Repeating it changes nothing, and always answers true.
     *
     * @param other not changed, and not kept
     */
    record MergeRoster(Roster other) implements EntryProcessor<Integer, Roster, Boolean> {
        @Override
        public Boolean process(Entry<Integer, @Nullable Roster> entry) {
            Roster present = entry.getValue();
            entry.setValue(Roster.merge(present == null ? other : present, other));
            return true;
        }
    }

    /** Records what the home of a roster has saved; see {@link Roster#markSaved}. */
    record MarkSaved(UUID home, long position, boolean all) implements RosterCommand<Boolean> {
        @Override
        public Boolean run(Roster roster) {
            return roster.markSaved(home, position, all);
        }
    }
}
