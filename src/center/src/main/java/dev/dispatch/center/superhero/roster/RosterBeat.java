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

/** One pass over a roster's workers in which each takes at most one due turn, with the counts for the report. */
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
    long run(Roster roster, HeroColumns workers, long now) {
        long next = Roster.NEVER;
        int slot = 0;
        while (slot < workers.size()) {
            long due = workers.nextTurnAt[slot];
            if (due <= now) {
                boolean isOver = takeTurn(workers, slot);
                countLateness(now - due);
                if (isOver) {
                    fallenNames.add(workers.name[slot]);
                    // the due time and not the time of the beat: it is the same wherever the turn is taken
                    roster.end(slot, Tombstone.Cause.FALLEN, due);
                    continue;
                }
                due += interval;
                workers.nextTurnAt[slot] = due;
            }
            next = Math.min(next, due);
            slot++;
        }
        return next;
    }

    /** Returns whether it was the last turn of the worker. */
    private boolean takeTurn(HeroColumns workers, int slot) {
        Superhero before = workers.state(slot);
        random.reset(workers.seed[slot], workers.turns[slot]);
        Superhero after = rules.turn(before, random);
        boolean isOver = rules.isOver(after);
        outcomes[Outcome.of(before, after).ordinal()]++;
        // only now, as nothing may throw an exception between a turn and its deadline
        after.write(workers.states, slot * Superhero.WIDTH);
        workers.turns[slot]++;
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

    TurnReport report(int workers, long nextTurnAt, @Nullable Placement movedFrom) {
        return new TurnReport(
                workers,
                nextTurnAt,
                outcomes,
                fallenNames,
                new Lateness(lateCounts, lateSumMillis, lateMaxMillis),
                movedFrom,
                failure);
    }
}
