package dev.dispatch.center.superhero.roster;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.Turn.Outcome;
import dev.dispatch.center.superhero.TurnRandom;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.roster.TurnReport.Lateness;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.Tombstone;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a roster, in which each hero that is due takes one turn. Counts the outcomes for the
 * {@link TurnReport}.
 */
final class RosterBeat {
    private final TurnRandom random = new TurnRandom();
    private final TurnRules rules;

    private final long interval;
    private final int[] outcomes = new int[Outcome.values().length];
    private final long[] lateCounts = new long[Lateness.BOUNDS_MILLIS.size() + 1];
    private final List<String> fallenNames = new ArrayList<>(0);
    private long lateSumMillis;
    private long lateMaxMillis;
    private String failure = "";

    RosterBeat(TurnRules rules) {
        this.rules = rules;
        this.interval = rules.turnInterval().toMillis();
    }

    /** Takes due turns, and returns the time of the next due turn or {@link Roster#NEVER}. */
    long run(Roster roster, HeroColumns heroes, long now) {
        long next = Roster.NEVER;
        int slot = 0;
        while (slot < heroes.size()) {
            long due = heroes.nextTurnAt[slot];
            if (due <= now) {
                boolean isOver = takeTurn(heroes, slot);
                countLateness(now - due);
                if (isOver) {
                    fallenNames.add(heroes.name[slot]);
                    // The hero ends at its deadline, not now, because the deadline is the same at every center
                    roster.end(slot, Tombstone.Cause.FALLEN, due);
                    continue;
                }
                due += interval;
                heroes.nextTurnAt[slot] = due;
            }
            next = Math.min(next, due);
            slot++;
        }
        return next;
    }

    /** Returns whether it was the last turn of the hero. */
    private boolean takeTurn(HeroColumns heroes, int slot) {
        Superhero before = heroes.state(slot);
        random.reset(heroes.seed[slot], heroes.turns[slot]);
        Superhero after = rules.turn(before, random);
        boolean isOver = rules.isOver(after);
        outcomes[Outcome.of(before, after).ordinal()]++;
        // Change the roster last. After an exception, a hero must not have the new state with the old deadline
        after.write(heroes.states, slot * Superhero.WIDTH);
        heroes.turns[slot]++;
        return isOver;
    }

    private void countLateness(long millis) {
        lateCounts[Lateness.bucket(millis)]++;
        lateSumMillis += millis;
        lateMaxMillis = Math.max(lateMaxMillis, millis);
    }

    /** Notes what has ended the beat early. */
    void fail(Throwable cause) {
        failure = Stream.concat(
                        Stream.of(cause), Arrays.stream(cause.getStackTrace()).limit(3))
                .map(Object::toString)
                .collect(Collectors.joining(" at "));
    }

    TurnReport report(int heroes, long nextTurnAt, @Nullable Placement movedFrom) {
        return new TurnReport(
                heroes,
                nextTurnAt,
                outcomes,
                fallenNames,
                new Lateness(lateCounts, lateSumMillis, lateMaxMillis),
                movedFrom,
                failure);
    }
}
