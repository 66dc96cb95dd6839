package dev.dispatch.center.superhero.roster;

import static dev.dispatch.center.superhero.Superhero.WIDTH;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRandom;
import dev.dispatch.grid.roster.WorkerColumns;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * The heroes of a {@link HeroRoster}, as one array for each property. The index of a hero is its slot. A hero takes 149
 * to 161 bytes, including its name.
 */
final class HeroColumns extends WorkerColumns {
    /** The cached {@link TurnRandom#seed} of each hero, because reading a name costs more than the rest of a turn. */
    long[] seed = {};

    /** The states, one after the other; each has {@link Superhero#WIDTH} numbers. */
    int[] states = {};

    /** How often the roster had moved when each hero enlisted. */
    int[] enlistedInEpoch = {};

    final PlacementHistory placements = new PlacementHistory();

    HeroColumns() {
        super(Superhero.SORT_KEYS);
    }

    @Override
    protected Superhero state(int slot) {
        return Superhero.read(states, slot * WIDTH);
    }

    @Override
    protected WorkerSnapshot snapshot(int slot) {
        int moves = placements.epoch() - enlistedInEpoch[slot];
        return new WorkerSnapshot(
                name[slot],
                state(slot),
                enlistedAt[slot],
                turns[slot],
                nextTurnAt[slot],
                moves,
                moves > 0 ? placements.since().toEpochMilli() : enlistedAt[slot],
                0,
                null);
    }

    @Override
    protected void setState(int slot, Record state) {
        seed[slot] = TurnRandom.seed(name[slot], enlistedAt[slot]);
        enlistedInEpoch[slot] = placements.epoch();
        ((Superhero) state).write(states, slot * WIDTH);
    }

    /** Must be called after the other columns are loaded. */
    void loadStates(int[] loaded) {
        states = loaded;
        seed = new long[size()];
        Arrays.setAll(seed, slot -> TurnRandom.seed(name[slot], enlistedAt[slot]));
    }

    @Override
    protected void copyState(WorkerColumns from, int fromSlot, int slot) {
        HeroColumns heroes = (HeroColumns) from;
        seed[slot] = heroes.seed[fromSlot];
        enlistedInEpoch[slot] = heroes.enlistedInEpoch[fromSlot];
        System.arraycopy(heroes.states, fromSlot * WIDTH, states, slot * WIDTH, WIDTH);
    }

    @Override
    protected void resizeStates(int capacity) {
        seed = Arrays.copyOf(seed, capacity);
        enlistedInEpoch = Arrays.copyOf(enlistedInEpoch, capacity);
        states = Arrays.copyOf(states, Math.multiplyExact(capacity, WIDTH));
    }

    /** The state with more turns wins, as the other is only behind. */
    @Override
    protected boolean isBehind(int slot, WorkerColumns other, int otherSlot) {
        if (turns[slot] != other.turns[otherSlot]) {
            return turns[slot] < other.turns[otherSlot];
        }
        // one command may have enlisted the hero on both sides, at different epochs
        return enlistedInEpoch[slot] > ((HeroColumns) other).enlistedInEpoch[otherSlot];
    }

    @Override
    protected IntToLongFunction sortValues(String key) {
        int place = List.copyOf(Superhero.SORT_KEYS.numbers().keySet()).indexOf(key);
        // the components come first, in the order of the row
        return 0 <= place && place < WIDTH ? slot -> states[slot * WIDTH + place] : super.sortValues(key);
    }
}
