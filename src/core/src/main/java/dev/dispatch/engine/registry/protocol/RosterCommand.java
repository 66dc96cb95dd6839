package dev.dispatch.engine.registry.protocol;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerSelection;
import java.util.Map.Entry;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A change of a roster, executed by its owner and replayed by its backups. If the roster is not loaded, it does nothing, and
 * answers null. Several partition threads may share one instance, and it may arrive before the application context is ready, so it has no
 * mutable state and looks up no beans.
 */
public interface RosterCommand<R> extends EntryProcessor<Integer, Roster, @Nullable R> {
    R run(Roster roster);

    @Override
    default @Nullable R process(Entry<Integer, @Nullable Roster> entry) {
        Roster roster = entry.getValue();
        // changed in place: the map holds the object itself, so setting it again is not needed
        return roster == null || roster.isStale() ? null : run(roster);
    }

    /** Terminates the selected workers of a roster, and answers how many there were. */
    record Terminate(UUID command, WorkerSelection selection, long now) implements RosterCommand<Integer> {
        @Override
        public Integer run(Roster roster) {
            return roster.terminate(command, selection, now);
        }
    }

    /** Creates a roster from the store, or refreshes a stale one; answers whether it did. */
    record LoadRoster(Roster loaded) implements EntryProcessor<Integer, Roster, Boolean> {
        @Override
        public Boolean process(Entry<Integer, @Nullable Roster> entry) {
            Roster present = entry.getValue();
            if (present != null && !present.isStale()) {
                return false;
            }
            entry.setValue(present == null ? loaded : present.refreshed(loaded));
            return true;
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
            Roster merged = Roster.merge(present == null ? other : present, other);
            if (present == null) {
                merged.adopt();
            }
            entry.setValue(merged);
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
