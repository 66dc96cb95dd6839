package dev.dispatch.center.superhero.roster;

import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a center's roster that are not saved in the store yet, in order. It is replicated with the roster, so
 * a new owner saves what the last one did not; saving a change twice is harmless.
 *
 * <p>A living worker is listed by name only, as its present state is saved. If the store is away for long, the list is
 * cleared, and all workers must be saved.
 */
public final class WriteBehindLog {
    /**
     * Bounds the memory together with the number of workers: 53 rosters x 65,536 x some 100 bytes = 350 MB per replica.
     */
    private static final int CAPACITY = 65_536;

    private record Change(String name, @Nullable WorkerSnapshot end) {}

    private final ArrayDeque<Change> changes = new ArrayDeque<>();

    /** Positions before it belong to an earlier log of the same workers, or precede a change that was rejected. */
    private long first;

    /** The position after the last change. Positions only grow, also across merges. */
    private long end;

    /** Changes before this position may be missing; 0 if none is. */
    private long missingUntil;

    /** Whether ends of workers may be among the missing changes. */
    private boolean overflowed;

    WriteBehindLog(long position) {
        this.first = position;
        this.end = position;
    }

    /** Adds a change in a roster of so many workers; {@code ended} is null if the changed worker lives. */
    void add(String name, @Nullable WorkerSnapshot ended, int workers) {
        if (changes.size() >= CAPACITY + workers) {
            end += changes.size();
            changes.clear();
            missingUntil = end;
            overflowed = true;
        }
        changes.add(new Change(name, ended));
        end++;
    }

    /** The oldest changes, at most {@code limit}; {@code find} returns the present state of a living worker. */
    UnsavedChanges first(int limit, Function<String, @Nullable WorkerSnapshot> find) {
        List<WorkerSnapshot> workers = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        Iterator<Change> next = changes.iterator();
        int count = Math.min(limit, changes.size());
        for (int i = 0; i < count; i++) {
            Change change = next.next();
            WorkerSnapshot worker = change.end();
            if (worker == null && seen.add(change.name())) {
                worker = find.apply(change.name());
            }
            if (worker != null) {
                workers.add(worker);
            }
        }
        return new UnsavedChanges(start(), start() + count, end, missingUntil > 0, overflowed, workers);
    }

    /** Whether all changes before this position are known to be saved. */
    boolean isSaved(long position) {
        return missingUntil == 0 && first <= position && position <= start();
    }

    long end() {
        return end;
    }

    long start() {
        return end - changes.size();
    }

    /**
     * Forgets the changes before a position. {@code all} says that all heroes were saved, not only the changed ones.
     */
    void markSaved(long position, boolean all) {
        for (long saved = Math.min(position, end) - start(); saved > 0; saved--) {
            changes.remove();
        }

        if (all && missingUntil <= position) {
            missingUntil = 0;
            overflowed = false;
        }
    }

    /**
     * Records that the store has rejected a change before this position, so that no waiting caller gets it confirmed.
     */
    void markRejected(long position) {
        first = Math.max(first, position);
    }

    /**
     * Merges two logs. Positions of either are invalid in the result. All workers must be saved: a side whose log
     * overflowed may have marked living workers of the other side as ended.
     */
    static @Nullable WriteBehindLog merge(@Nullable WriteBehindLog a, @Nullable WriteBehindLog b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        Set<Change> all = new LinkedHashSet<>(a.changes);
        all.addAll(b.changes);
        WriteBehindLog merged = new WriteBehindLog(Math.max(a.end, b.end) + 1);
        merged.changes.addAll(all);
        merged.end += all.size();
        merged.missingUntil = merged.start();
        merged.overflowed = a.overflowed || b.overflowed;
        return merged;
    }

    ChangeColumns columns() {
        return new ChangeColumns(
                first,
                end,
                missingUntil,
                overflowed,
                changes.stream()
                        .map(change -> change.end() == null ? change.name() : "")
                        .toArray(String[]::new),
                changes.stream()
                        .filter(change -> change.end() != null)
                        .map(Change::end)
                        .toList());
    }

    static @Nullable WriteBehindLog of(@Nullable ChangeColumns columns) {
        if (columns == null) {
            return null;
        }
        WriteBehindLog log = new WriteBehindLog(columns.first());
        log.end = columns.end();
        Iterator<WorkerSnapshot> ends = columns.ends().iterator();
        for (String name : columns.names()) {
            WorkerSnapshot ended = name.isEmpty() ? ends.next() : null;
            log.changes.add(new Change(ended == null ? name : ended.name(), ended));
        }
        log.missingUntil = columns.missingUntil();
        log.overflowed = columns.overflowed();
        return log;
    }

    /**
     * The changes that are not saved yet, in order.
     *
     * @param first where this list began; lower positions belong to an earlier one
     * @param end the position after the last one
     * @param missingUntil changes before this position may be missing; 0 if none is
     * @param overflowed whether ends of workers may be missing, too
     * @param names of the changed workers; an empty one stands for a worker that ended
     * @param ends of the workers that ended
     */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record ChangeColumns(
            long first, long end, long missingUntil, boolean overflowed, String[] names, List<WorkerSnapshot> ends) {}
}
