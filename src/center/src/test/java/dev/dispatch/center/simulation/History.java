package dev.dispatch.center.simulation;

import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What one side of a split must remember about one partition. A split copies it, and a merge unites both copies.
 *
 * <p>A later namesake supersedes an incarnation, as in {@link dev.dispatch.grid.roster.Roster#merge}.
 */
final class History {
    /** A hero from its enlistment to its end. */
    record Incarnation(String name, long enlistedAt) {
        static Incarnation of(WorkerSnapshot hero) {
            return new Incarnation(hero.name(), hero.enlistedAt());
        }

        /** Whether this is the hero that is present now under its name. */
        boolean is(@Nullable WorkerSnapshot hero) {
            return hero != null && hero.enlistedAt() == enlistedAt;
        }
    }

    /** The most turns that each incarnation has taken. */
    final Map<Incarnation, Integer> turns = new HashMap<>();

    /** Incarnations that enlisted, without those that were lost with their owner before a backup had them. */
    final Set<Incarnation> enlisted = new HashSet<>();

    /** Incarnations that fell. */
    final Set<Incarnation> fallen = new HashSet<>();

    /** Incarnations whose termination was acknowledged. */
    final Set<Incarnation> terminated = new HashSet<>();

    /** What each termination has removed, whether or not its client knows. */
    final Map<UUID, Set<Incarnation>> removed = new HashMap<>();

    /** The first answer to each command. After a split, a command may have two, of which either may remain. */
    final Map<UUID, Integer> answers = new HashMap<>();

    /** The number of the owner's last change. */
    long version;

    /** The number of the last change that was a merge: it can bring many turns at once. */
    long mergeVersion;

    boolean isGone(Incarnation incarnation) {
        return fallen.contains(incarnation) || terminated.contains(incarnation);
    }

    History copy() {
        History copy = new History();
        copy.version = version;
        copy.mergeVersion = mergeVersion;
        copy.unite(this);
        return copy;
    }

    void unite(History other) {
        other.turns.forEach((incarnation, count) -> turns.merge(incarnation, count, Math::max));
        enlisted.addAll(other.enlisted);
        fallen.addAll(other.fallen);
        terminated.addAll(other.terminated);
        other.removed.forEach((request, incarnations) ->
                removed.computeIfAbsent(request, first -> new HashSet<>()).addAll(incarnations));
        Set<UUID> ambiguous = new HashSet<>();
        other.answers.forEach((command, answer) -> {
            if (!answers.merge(command, answer, (own, theirs) -> own).equals(answer)) {
                ambiguous.add(command);
            }
        });
        answers.keySet().removeAll(ambiguous);
    }

    /** After more replicas were lost than there are backups, nothing is promised. */
    void forget() {
        turns.clear();
        fallen.clear();
        terminated.clear();
        removed.clear();
        answers.clear();
    }
}
