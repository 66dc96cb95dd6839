package dev.dispatch.engine.roster;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * Workers in arrays of primitives, 149 to 161 bytes per superhero including its name. A slot is a row. Slots are dense, so a beat is
 * one scan over {@link #nextTurnAt}: a few microseconds for 4,000 workers, without a priority queue to maintain.
 */
final class WorkerColumns {
    private static final int MIN_LENGTH = 8;

    String[] name = new String[0];
    int[] turns = {};
    int[] enlistedInEpoch = {};
    long[] nextTurnAt = {};
    long[] enlistedAt = {};

    /** What {@link TurnRandom} needs of name and enlistment, because looking at a name costs more than the rest of a turn. */
    long[] seed = {};

    /** The states, one after the other; see {@link #state}. */
    int[] states = {};

    /** The states if {@link #ofTasks}; else empty. */
    WorkerEntry[] tasks = {};

    final StateType<?> type;

    /** Whether turns run once, so that each state is a {@link WorkerEntry}. */
    final boolean ofTasks;

    private int size;
    private final NameIndex index = new NameIndex();

    WorkerColumns(StateType<?> type) {
        this.type = type;
        this.ofTasks = type.width() == 0;
    }

    int size() {
        return size;
    }

    int find(String worker) {
        return index.find(worker, name);
    }

    Record state(int slot) {
        return ofTasks ? tasks[slot] : type.read(states, slot * type.width());
    }

    void setState(int slot, Record state) {
        if (ofTasks) {
            tasks[slot] = (WorkerEntry) state;
        } else {
            type.write(state, states, slot * type.width());
        }
    }

    /** One of the numbers of {@link StateType} in each slot. */
    IntToLongFunction numbers(String field) {
        int place = List.copyOf(type.numbers().keySet()).indexOf(field);
        int width = type.width();
        // the components come first, in the order of the row
        return 0 <= place && place < width
                ? slot -> states[slot * width + place]
                : slot -> type.number(field, state(slot));
    }

    /** Adds a worker whose name is not present yet. */
    void add(WorkerSnapshot worker, int epoch) {
        int slot = add(worker.name(), worker.enlistedAt());
        turns[slot] = worker.turns();
        enlistedInEpoch[slot] = epoch;
        nextTurnAt[slot] = worker.nextTurnAt();
        setState(slot, worker.state());
    }

    private int add(String worker, long enlisted) {
        if (size == name.length) {
            resize(size + Math.max(MIN_LENGTH, size >> 2));
        }
        name[size] = worker;
        enlistedAt[size] = enlisted;
        seed[size] = TurnRandom.seed(worker, enlisted);
        index.add(size, name);
        return size++;
    }

    /** Adds a worker of another replica whose name is not present yet. */
    void add(WorkerColumns from, int fromSlot) {
        copyState(from, fromSlot, add(from.name[fromSlot], from.enlistedAt[fromSlot]));
    }

    /** The worker of a slot, in a roster with this epoch that is at home since then. */
    WorkerSnapshot snapshot(int slot, int epoch, long homedAt) {
        int moves = epoch - enlistedInEpoch[slot];
        return new WorkerSnapshot(
                name[slot],
                state(slot),
                enlistedAt[slot],
                turns[slot],
                nextTurnAt[slot],
                moves,
                moves > 0 ? homedAt : enlistedAt[slot],
                0,
                null);
    }

    /** The worker of a slot, as a store keeps it. */
    WorkerSnapshot saved(int slot) {
        return snapshot(slot, enlistedInEpoch[slot], 0);
    }

    void shift(long millis) {
        for (int slot = 0; slot < size; slot++) {
            nextTurnAt[slot] += millis;
        }
    }

    /** Removes a worker and moves the last one into its slot. */
    void remove(int slot) {
        index.remove(slot, name);
        int last = --size;
        if (slot != last) {
            index.move(last, slot, name);
            name[slot] = name[last];
            copyState(this, last, slot);
        }
        name[last] = null;
        if (ofTasks) {
            tasks[last] = null;
        }
        if (name.length > MIN_LENGTH && size < name.length / 4) {
            resize(size + Math.max(MIN_LENGTH, size >> 2));
        }
    }

    /** Copies everything except the name. */
    void copyState(WorkerColumns from, int fromSlot, int slot) {
        turns[slot] = from.turns[fromSlot];
        enlistedInEpoch[slot] = from.enlistedInEpoch[fromSlot];
        nextTurnAt[slot] = from.nextTurnAt[fromSlot];
        enlistedAt[slot] = from.enlistedAt[fromSlot];
        seed[slot] = from.seed[fromSlot];
        int width = type.width();
        System.arraycopy(from.states, fromSlot * width, states, slot * width, width);
        if (width == 0) {
            tasks[slot] = from.tasks[fromSlot];
        }
    }

    /** Whether another replica has a later worker of the same name, or a later state of the same worker. */
    private boolean isBehind(int slot, WorkerColumns other, int otherSlot) {
        if (enlistedAt[slot] != other.enlistedAt[otherSlot]) {
            return enlistedAt[slot] < other.enlistedAt[otherSlot];
        }
        if (ofTasks) {
            int order = WorkerEntry.ORDER.compare(tasks[slot], other.tasks[otherSlot]);
            return order == 0 ? nextTurnAt[slot] > other.nextTurnAt[otherSlot] : order < 0;
        }
        if (turns[slot] != other.turns[otherSlot]) {
            return turns[slot] < other.turns[otherSlot];
        }
        // one command may have enlisted the worker on both sides, at different epochs
        return enlistedInEpoch[slot] > other.enlistedInEpoch[otherSlot];
    }

    /** Keeps the later of two replicas of a worker, or of two workers of the same name. */
    void merge(int slot, WorkerColumns other, int otherSlot) {
        boolean isSame = enlistedAt[slot] == other.enlistedAt[otherSlot];
        int most = Math.max(turns[slot], other.turns[otherSlot]);
        if (isBehind(slot, other, otherSlot)) {
            copyState(other, otherSlot, slot);
        }
        if (isSame) {
            turns[slot] = most; // the id of a turn that either side has completed never returns
        }
    }

    private void resize(int capacity) {
        name = Arrays.copyOf(name, capacity);
        turns = Arrays.copyOf(turns, capacity);
        enlistedInEpoch = Arrays.copyOf(enlistedInEpoch, capacity);
        nextTurnAt = Arrays.copyOf(nextTurnAt, capacity);
        enlistedAt = Arrays.copyOf(enlistedAt, capacity);
        seed = Arrays.copyOf(seed, capacity);
        states = Arrays.copyOf(states, Math.multiplyExact(capacity, type.width()));
        tasks = Arrays.copyOf(tasks, ofTasks ? capacity : 0);
    }

    void load(RosterSnapshot snapshot) {
        name = snapshot.names();
        turns = snapshot.turns();
        enlistedInEpoch = snapshot.enlistedInEpoch();
        nextTurnAt = snapshot.nextTurnAt();
        enlistedAt = snapshot.enlistedAt();
        states = snapshot.states();
        size = name.length;
        seed = new long[size];
        for (int slot = 0; slot < size; slot++) {
            seed[slot] = TurnRandom.seed(name[slot], enlistedAt[slot]);
            index.add(slot, name);
        }
    }
}
