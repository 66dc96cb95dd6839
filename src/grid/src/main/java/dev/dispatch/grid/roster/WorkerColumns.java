package dev.dispatch.grid.roster;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

/**
 * Holds the workers of a roster in memory, with one array for each field. A worker's index in these arrays is its
 * <em>slot</em>. Slots have no gaps, so a removal changes the slot of another worker. A subclass adds the arrays for
 * the states.
 */
public abstract class WorkerColumns {
    private static final int MIN_LENGTH = 8;

    public String[] name = new String[0];
    public int[] turns = {};
    public long[] nextTurnAt = {};
    public long[] enlistedAt = {};

    final SortKeys<?> keys;
    private int size;
    private long nameLengths;
    private final NameIndex index = new NameIndex();

    protected WorkerColumns(SortKeys<?> keys) {
        this.keys = keys;
    }

    protected abstract Record state(int slot);

    /** Sets the state of a new worker, whose other columns are set. */
    protected abstract void setState(int slot, Record state);

    /** {@code from} is of the same class. */
    protected abstract void copyState(WorkerColumns from, int fromSlot, int slot);

    protected abstract void resizeStates(int capacity);

    /** Whether another replica, of the same class, has a later state of the same worker. */
    protected abstract boolean isBehind(int slot, WorkerColumns other, int otherSlot);

    /** Drops the references of a slot that has become unused. */
    protected void clearState(int slot) {}

    /** Returns a test of slots. */
    protected IntPredicate matcher(WorkerSearch.Filter filter) {
        throw new UnsupportedOperationException("Only the workers of applications have filters");
    }

    /** Returns a function from a slot to its value for one of the {@link SortKeys}. */
    protected IntToLongFunction sortValues(String key) {
        return slot -> keys.number(key, state(slot));
    }

    public final int size() {
        return size;
    }

    /** The length of all names together. */
    public final long nameLengths() {
        return nameLengths;
    }

    /** The slot of a worker, or {@link NameIndex#ABSENT}. */
    public final int find(String worker) {
        return index.find(worker, name);
    }

    /** Adds a worker whose name is not present yet. */
    public final void add(WorkerSnapshot worker) {
        int slot = add(worker.name(), worker.enlistedAt());
        turns[slot] = worker.turns();
        nextTurnAt[slot] = worker.nextTurnAt();
        setState(slot, worker.state());
    }

    private int add(String worker, long enlisted) {
        if (size == name.length) {
            resize(size + Math.max(MIN_LENGTH, size >> 3));
        }
        name[size] = worker;
        nameLengths += worker.length();
        enlistedAt[size] = enlisted;

        index.add(size, name);
        return size++;
    }

    /** Adds a worker of another replica whose name is not present yet. */
    void add(WorkerColumns from, int fromSlot) {
        copy(from, fromSlot, add(from.name[fromSlot], from.enlistedAt[fromSlot]));
    }

    /** The worker of a slot, as queries answer it. */
    protected WorkerSnapshot snapshot(int slot) {
        return asStored(slot);
    }

    /** The worker of a slot, as a store keeps it. */
    public final WorkerSnapshot asStored(int slot) {
        return new WorkerSnapshot(name[slot], state(slot), enlistedAt[slot], turns[slot], nextTurnAt[slot], 0, null);
    }

    /** Removes a worker and moves the last one into its slot. */
    public final void remove(int slot) {
        index.remove(slot, name);
        nameLengths -= name[slot].length();
        int last = size - 1;
        if (slot != last) {
            index.move(last, slot, name);
            name[slot] = name[last];
            copy(this, last, slot);
        }
        size = last;
        name[last] = null;
        clearState(last);
        if (name.length > MIN_LENGTH && size < name.length / 4) {
            resize(size + Math.max(MIN_LENGTH, size >> 3));
        }
    }

    /** Copies everything except the name. */
    private void copy(WorkerColumns from, int fromSlot, int slot) {
        turns[slot] = from.turns[fromSlot];
        nextTurnAt[slot] = from.nextTurnAt[fromSlot];
        enlistedAt[slot] = from.enlistedAt[fromSlot];
        copyState(from, fromSlot, slot);
    }

    /** Keeps the later of two replicas of a worker, or of two workers of the same name. */
    void merge(int slot, WorkerColumns other, int otherSlot) {
        boolean isSame = enlistedAt[slot] == other.enlistedAt[otherSlot];
        int most = Math.max(turns[slot], other.turns[otherSlot]);
        if (isSame ? isBehind(slot, other, otherSlot) : enlistedAt[slot] < other.enlistedAt[otherSlot]) {
            copy(other, otherSlot, slot);
        }
        if (isSame) {
            turns[slot] = most; // the id of a turn that either side has completed never returns
        }
    }

    private void resize(int capacity) {
        name = Arrays.copyOf(name, capacity);
        turns = Arrays.copyOf(turns, capacity);
        nextTurnAt = Arrays.copyOf(nextTurnAt, capacity);
        enlistedAt = Arrays.copyOf(enlistedAt, capacity);
        resizeStates(capacity);
    }

    void load(RosterSnapshot snapshot) {
        name = snapshot.names();
        turns = snapshot.turns();
        nextTurnAt = snapshot.nextTurnAt();
        enlistedAt = snapshot.enlistedAt();

        size = name.length;

        for (int slot = 0; slot < size; slot++) {

            index.add(slot, name);
            nameLengths += name[slot].length();
        }
    }
}
