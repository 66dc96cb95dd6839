package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.query.Selection;
import java.util.Map.Entry;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A change of a roster, executed by its owner and replayed by its backups. If the roster is not loaded, it does
 * nothing, and answers null. Several partition threads may share one instance, and it may arrive before the application
 * context is ready, so it has no mutable state and looks up no beans.
 *
 * <p>These rules hold for all code that touches a roster:
 *
 * <ul>
 *   <li>A roster belongs to its partition thread. Access it only by a command or a {@link RosterQuery}: no {@code get},
 *       predicate, index or entry listener.
 *   <li>A command gives the same result on every replica. It uses no clock, locale, hash order or random source but its
 *       arguments.
 *   <li>Change a worker only by an event of {@code WorkerLifecycle}.
 *   <li>Each change of a stored roster must move its mark, or a stale copy would look current.
 *   <li>Check first, then change: after an exception, no backup is sent.
 *   <li>{@code Rosters.submit} with one key waits for the backups, unless a {@code BackupPolicy} skips that wait. With
 *       a set of keys, it never waits.
 *   <li>An answer shares nothing mutable with its roster, because a caller in the same process gets no copy.
 *   <li>Loops and Hazelcast's callbacks never wait for another member.
 *   <li>Components of records are wire format. Merge policies travel by class name, and so do the exceptions that
 *       {@code MemberConfig} allows.
 * </ul>
 */
public interface RosterCommand<R> extends EntryProcessor<Integer, WorkerRoster, @Nullable R> {
    R run(WorkerRoster roster);

    /** The names that a call with this command is about. The call fails if the store rejects one of these workers. */
    default Predicate<String> affectedNames() {
        return name -> false;
    }

    /** False if the caller goes on to wait for a later change, whose save covers this one. */
    default boolean awaitsStore() {
        return true;
    }

    /** Whether the caller waits for the store, even if {@code dispatch.store.acknowledge} lets other callers go on. */
    default boolean requiresStore() {
        return false;
    }

    /** Whether this answer only asks the caller to try again, so that the store need not confirm it. */
    default boolean isConflict(R answer) {
        return false;
    }

    /** What the backups run after the owner has given this answer. */
    default RosterCommand<R> forBackups(R answer) {
        return this;
    }

    /**
     * This command with the wall clock of the owner. A command that makes something due needs that, because the
     * caller's clock may differ.
     */
    default RosterCommand<R> at(long ownerTime) {
        return this;
    }

    @Override
    default @Nullable R process(Entry<Integer, @Nullable WorkerRoster> entry) {
        WorkerRoster roster = entry.getValue();
        // changed in place: the map holds the object itself, so setting it again is not needed
        return roster == null || !roster.isLoaded() ? null : run(roster);
    }

    /** Terminates the selected workers of a roster, and answers how many there were. */
    record Terminate(UUID command, Selection selection, long now) implements RosterCommand<Integer> {
        @Override
        public Terminate at(long ownerTime) {
            return new Terminate(command, selection, ownerTime);
        }

        @Override
        public Integer run(WorkerRoster roster) {
            return roster.terminate(command, selection, now);
        }

        @Override
        public Predicate<String> affectedNames() {
            return selection.names().matcher();
        }
    }

    /**
     * Creates a roster from the store, unless it exists; answers whether it did. The sender must not use the roster
     * afterwards.
     */
    record LoadRoster(WorkerRoster loaded) implements EntryProcessor<Integer, WorkerRoster, Boolean> {
        @Override
        public Boolean process(Entry<Integer, @Nullable WorkerRoster> entry) {
            if (entry.getValue() != null) {
                return false;
            }
            entry.setValue(loaded);
            return true;
        }
    }

    /**
     * Merges a roster of the other half of a split into the present one. Repeating it changes nothing, and always
     * answers true.
     *
     * @param other not changed, and not kept
     */
    record MergeRoster(WorkerRoster other) implements EntryProcessor<Integer, WorkerRoster, Boolean> {
        @Override
        public Boolean process(Entry<Integer, @Nullable WorkerRoster> entry) {
            WorkerRoster present = entry.getValue();
            entry.setValue(WorkerRoster.merge(present == null ? other : present, other));
            return true;
        }
    }
}
