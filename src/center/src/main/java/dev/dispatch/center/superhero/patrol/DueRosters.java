package dev.dispatch.center.superhero.patrol;

import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.roster.Roster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Caches the next deadline of each roster of this center, so that a beat skips the rosters with nothing to do. The
 * deadlines are only hints, because the rosters check them again. Beats overlap and complete in any order, so only the
 * report of a roster's latest beat counts. Thread-safe.
 */
final class DueRosters {
    /**
     * The due rosters of one beat.
     *
     * @param number counts from 1
     * @param newKeys rosters that have not answered a beat of this center yet; they may have just moved here
     * @param knownKeys the others
     */
    record Beat(long number, Set<Integer> newKeys, Set<Integer> knownKeys) {}

    private static final class Entry {
        long dueAt;
        long lastBeat;
        int workers;
        boolean answered;
    }

    private final Map<Integer, Entry> entries = new HashMap<>();
    private long beats;

    /**
     * Returns the rosters that are due. A roster that is new at this center is due at once. Until a roster answers, it
     * is due again at the next beat.
     */
    synchronized Beat takeDue(Set<Integer> own, long now, long nextBeatAt) {
        entries.keySet().retainAll(own);
        own.forEach(key -> entries.computeIfAbsent(key, added -> new Entry()));
        Beat beat = new Beat(++beats, new HashSet<>(), new HashSet<>());
        for (Map.Entry<Integer, Entry> roster : entries.entrySet()) {
            Entry entry = roster.getValue();
            if (entry.dueAt <= now) {
                (entry.answered ? beat.knownKeys : beat.newKeys).add(roster.getKey());
                entry.dueAt = nextBeatAt;
                entry.lastBeat = beats;
            }
        }
        return beat;
    }

    /** The earliest deadline of all rosters; {@link Roster#NEVER} if there is none. */
    synchronized long nextDueAt() {
        return entries.values().stream().mapToLong(entry -> entry.dueAt).min().orElse(Roster.NEVER);
    }

    synchronized void complete(Beat beat, Map<Integer, TurnReport> reports) {
        reports.forEach((key, report) -> {
            Entry entry = entries.get(key);
            if (entry != null && entry.lastBeat == beat.number()) {
                entry.dueAt = report.nextTurnAt();
                entry.workers = report.workers();
                entry.answered = true;
            }
        });
    }

    /**
     * Applies the answers to a sweep. Deadlines only move to an earlier time, because a beat without work is harmless.
     * A roster that names another center as its home counts as new again. That happens after the merge of a split
     * brain, or if its first beat here has failed.
     */
    synchronized void update(Map<Integer, RosterQuery.SweepReport> reports) {
        reports.forEach((key, report) -> {
            Entry entry = entries.get(key);
            if (entry != null) {
                entry.dueAt = report.atHome() ? Math.min(entry.dueAt, report.nextTurnAt()) : 0;
                entry.answered &= report.atHome();
                entry.workers = report.workers();
            }
        });
    }

    synchronized long workers() {
        return entries.values().stream().mapToLong(entry -> entry.workers).sum();
    }
}
