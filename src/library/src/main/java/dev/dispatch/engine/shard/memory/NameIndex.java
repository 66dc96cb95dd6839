package dev.dispatch.engine.shard.memory;

import java.util.Arrays;

/**
 * Maps names to slots by open addressing with linear probing: 5 to 11 bytes per name, where a {@code HashMap} takes 60.
 * The names stay in the column which the caller passes. Its slots must be dense.
 */
public final class NameIndex {
    public static final int ABSENT = -1;

    private static final int MIN_LENGTH = 16;

    /**
     * Each entry has a slot in its low bits, and part of the name's hash in the others. So a probe rarely compares a
     * wrong name.
     */
    private int[] entries = empty(MIN_LENGTH);

    private int size;

    public int find(String name, String[] names) {
        int entry = entries[position(name, names)];
        return entry == ABSENT ? ABSENT : entry & mask();
    }

    /** Adds a name which must not be present. */
    public void add(int slot, String[] names) {
        if (4L * (size + 1) > 3L * entries.length) {
            resize(2 * entries.length, names);
        }
        put(names[slot], slot, names);
        size++;
    }

    public void move(int from, int to, String[] names) {
        put(names[from], to, names);
    }

    /** Removes a name which must be present, and closes the gap in its probe sequence. */
    public void remove(int slot, String[] names) {
        int gap = position(names[slot], names);
        int mask = mask();
        for (int next = (gap + 1) & mask; entries[next] != ABSENT; next = (next + 1) & mask) {
            int wanted = hash(names[entries[next] & mask]) & mask;
            if (((next - wanted) & mask) >= ((next - gap) & mask)) {
                entries[gap] = entries[next];
                gap = next;
            }
        }
        entries[gap] = ABSENT;
        size--;
        if (entries.length > MIN_LENGTH && 8 * size < entries.length) {
            resize(entries.length / 2, names);
        }
    }

    private void resize(int length, String[] names) {
        int[] old = entries;
        int oldMask = mask();
        entries = empty(length);
        for (int each : old) {
            if (each != ABSENT) {
                put(names[each & oldMask], each & oldMask, names);
            }
        }
    }

    private void put(String name, int slot, String[] names) {
        entries[position(name, names)] = (hash(name) & ~mask()) | slot;
    }

    private int position(String name, String[] names) {
        int mask = mask();
        int hash = hash(name);
        for (int position = hash & mask; ; position = (position + 1) & mask) {
            int entry = entries[position];
            if (entry == ABSENT || (((entry ^ hash) & ~mask) == 0 && names[entry & mask].equals(name))) {
                return position;
            }
        }
    }

    private int mask() {
        return entries.length - 1;
    }

    private static int hash(String name) {
        int hash = name.hashCode() * 0x9E3779B9;
        return hash ^ (hash >>> 16);
    }

    private static int[] empty(int length) {
        int[] slots = new int[length];
        Arrays.fill(slots, ABSENT);
        return slots;
    }
}
