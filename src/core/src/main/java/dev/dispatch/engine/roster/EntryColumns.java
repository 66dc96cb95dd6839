package dev.dispatch.engine.roster;

import java.util.Arrays;

/** The columns of a {@link WorkerRoster}. */
final class EntryColumns extends WorkerColumns {
    WorkerEntry[] entries = {};

    EntryColumns() {
        super(WorkerEntry.SORT_KEYS);
    }

    @Override
    protected Record state(int slot) {
        return entries[slot];
    }

    @Override
    protected void setState(int slot, Record state) {
        entries[slot] = (WorkerEntry) state;
    }

    @Override
    protected void copyState(WorkerColumns from, int fromSlot, int slot) {
        entries[slot] = ((EntryColumns) from).entries[fromSlot];
    }

    @Override
    protected void resizeStates(int capacity) {
        entries = Arrays.copyOf(entries, capacity);
    }

    @Override
    protected void clearState(int slot) {
        entries[slot] = null;
    }

    @Override
    protected boolean isBehind(int slot, WorkerColumns other, int otherSlot) {
        int order = WorkerEntry.ORDER.compare(entries[slot], ((EntryColumns) other).entries[otherSlot]);
        return order == 0 ? nextTurnAt[slot] > other.nextTurnAt[otherSlot] : order < 0;
    }
}
