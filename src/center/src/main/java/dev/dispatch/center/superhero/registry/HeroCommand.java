package dev.dispatch.center.superhero.registry;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.center.superhero.roster.UnsavedChanges;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.roster.MembershipView;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerLookupResult;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.List;
import java.util.Map.Entry;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request to one roster of heroes. Hazelcast carries it to the owner of the roster, and runs it there on the
 * partition's thread. If it is a change, the backups run it too.
 *
 * <p>The names of the components travel between centers, so they cannot change. That is why the rules are called
 * {@code kind}.
 */
public interface HeroCommand<R> extends RosterCommand<R> {
    R run(HeroRoster roster);

    @Override
    default R run(Roster roster) {
        return run((HeroRoster) roster);
    }

    /**
     * Carries {@link TakeTurns} from a center to its own rosters. A roster can move away while the beat is on its way.
     * The beat then arrives at another center, and does nothing there. Backups get only the {@code TakeTurns}.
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
     * Takes the due turns of a roster.
     *
     * @param creates whether it creates rosters that do not exist yet; false if they are loaded from a store
     */
    record TakeTurns(Placement here, @Nullable MembershipView members, TurnRules kind, boolean creates)
            implements HeroCommand<TurnReport> {
        @Override
        public @Nullable TurnReport process(Entry<Integer, @Nullable Roster> entry) {
            if (creates && entry.getValue() == null) {
                entry.setValue(new HeroRoster());
            }
            return HeroCommand.super.process(entry);
        }

        @Override
        public TurnReport run(HeroRoster roster) {
            return roster.takeTurns(here, members, kind);
        }
    }

    /** Enlists heroes in a roster, and answers how many had a free name. */
    record Enlist(UUID command, List<String> names, long now, TurnRules kind) implements HeroCommand<Integer> {
        @Override
        public Integer run(HeroRoster roster) {
            return roster.enlist(command, names, now, kind);
        }
    }

    /** Enlists one hero, and answers its state; no hero if the name is taken. */
    record EnlistOne(UUID command, String name, long now, TurnRules kind) implements HeroCommand<WorkerLookupResult> {
        @Override
        public WorkerLookupResult run(HeroRoster roster) {
            if (roster.enlist(command, List.of(name), now, kind) == 0) {
                return WorkerLookupResult.UNKNOWN;
            }
            WorkerSnapshot worker = roster.find(name);
            // null if it has ended since the first answer
            return new WorkerLookupResult(worker == null ? kind.newcomer(name, now) : worker, null, List.of());
        }
    }

    /**
     * Renews the answers to commands of a batch, and answers their sum: how many heroes of the batch have been
     * enlisted.
     */
    record RenewBatch(List<UUID> commands, long now) implements HeroCommand<Integer> {
        @Override
        public Integer run(HeroRoster roster) {
            return roster.renew(commands, now);
        }
    }

    /** Asks for changes that are not saved in the store yet. */
    record FindUnsaved(int limit) implements HeroCommand<UnsavedChanges>, RosterQuery<UnsavedChanges> {
        @Override
        public UnsavedChanges run(HeroRoster roster) {
            return roster.unsaved(limit);
        }
    }

    /** Asks for the position after the last change. */
    record FindPosition() implements HeroCommand<Long>, RosterQuery<Long> {
        @Override
        public Long run(HeroRoster roster) {
            return roster.position();
        }
    }

    /** Asks whether all changes before a position are saved in the store. */
    record IsSaved(long position) implements HeroCommand<Boolean>, RosterQuery<Boolean> {
        @Override
        public Boolean run(HeroRoster roster) {
            return roster.isSaved(position);
        }
    }

    /** Records what the home of a roster has saved; see {@link HeroRoster#markSaved}. */
    record MarkSaved(UUID home, long position, boolean all, boolean hasRejections) implements HeroCommand<Boolean> {
        @Override
        public Boolean run(HeroRoster roster) {
            boolean isRecorded = roster.markSaved(home, position, all);
            if (isRecorded && hasRejections) {
                roster.markRejected(position);
            }
            return isRecorded;
        }
    }
}
