package dev.dispatch.engine.model;

import dev.dispatch.engine.model.SaveLog.Change;
import dev.dispatch.engine.model.value.RejectedWorker;
import dev.dispatch.engine.model.value.RosterBytes;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The workers whose last change the store lacks. Each is either queued for the next save, or set aside because the
 * store rejects it.
 */
final class UnsavedWorkers {
    private Map<String, Change> queued = new LinkedHashMap<>();
    private final Map<String, Change> rejected = new LinkedHashMap<>();

    /** Queues a worker, also one that was rejected before. The parameters are those of {@link Change}. */
    void queue(String name, long number, @Nullable WorkerSnapshot ended, boolean isAwaited) {
        queued.put(name, new Change(name, number, isAwaited ? number : lastAwaited(name), ended, ""));
        rejected.remove(name);
    }

    void reject(RejectedWorker rejection, long number) {
        String name = rejection.name();
        Change last = queued.containsKey(name) ? queued.remove(name) : rejected.get(name);
        rejected.put(name, new Change(name, number, 0, last == null ? null : last.ended(), rejection.reason()));
    }

    /** Removes the queued changes up to the mark with this number. */
    void removeSaved(long number) {
        queued.values().removeIf(change -> change.number() <= number);
        if (queued.isEmpty()) {
            queued = new LinkedHashMap<>(); // a map keeps its capacity
        }
    }

    /** Forgets all workers except the living ones that are rejected. A full save must follow. */
    void clearForFullSave() {
        queued = new LinkedHashMap<>();
        rejected.values().removeIf(change -> change.ended() != null);
    }

    boolean isRejected(String name) {
        return rejected.containsKey(name);
    }

    boolean contains(String name) {
        return queued.containsKey(name) || rejected.containsKey(name);
    }

    /** See {@link Change#awaited}; 0 if the worker is not queued. */
    long lastAwaited(String name) {
        Change change = queued.get(name);
        return change == null ? 0 : change.awaited();
    }

    /** The heap for the workers that have ended, and that only this log still keeps. */
    long bytesOfEnded(IntToLongFunction padding) {
        return Stream.concat(queued().stream(), rejected().stream())
                .map(Change::ended)
                .filter(Objects::nonNull)
                .mapToLong(ended -> RosterBytes.ofEnded(ended)
                        + padding.applyAsLong(WorkerEntry.of(ended).state().length))
                .sum();
    }

    Collection<Change> queued() {
        return queued.values();
    }

    /** The oldest rejection comes first. */
    Collection<Change> rejected() {
        return rejected.values();
    }

    /**
     * The rows that a save writes: those of the queued workers and, in a full save, of all living ones that are not
     * rejected.
     */
    List<WorkerSnapshot> rows(Roster roster, boolean isFull) {
        Stream<String> names = isFull
                ? Stream.concat(roster.names().stream(), queued.keySet().stream())
                        .distinct()
                : queued.keySet().stream();
        return names.filter(name -> !rejected.containsKey(name))
                .map(name -> row(name, roster))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The queued end of a worker, or else its present state; null if there is neither. */
    @Nullable
    WorkerSnapshot row(String name, Roster roster) {
        WorkerSnapshot ended = end(name);
        return ended != null ? ended : roster.findAsStored(name);
    }

    @Nullable
    WorkerSnapshot end(String name) {
        Change change = queued.get(name);
        return change == null ? null : change.ended();
    }

    void restore(SaveLog.Snapshot snapshot) {
        snapshot.unsaved().forEach(change -> queued.put(change.name(), change));
        snapshot.rejected().forEach(change -> rejected.put(change.name(), change));
    }
}
